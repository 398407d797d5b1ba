package org.apache.kafka.common.utils;

/** Lets {@code SmokeTestDriverIntegrationTest} keep its clients from ending the JVM. Thread-safe. */
public final class Exit {
    /** What runs in place of an exit or a halt. */
    public interface Procedure {
        void execute(int status, String message);
    }

    private Exit() {}

    public static void setExitProcedure(Procedure procedure) {
        org.apache.kafka.common.utils.internals.Exit.setExitProcedure(procedure::execute);
    }

    public static void setHaltProcedure(Procedure procedure) {
        org.apache.kafka.common.utils.internals.Exit.setHaltProcedure(procedure::execute);
    }
}
