package io.flotilla.broker.cli;

/** The main class that scripts and service definitions name. Forwards to {@link io.flotilla.cli.Flotilla}. */
public final class Flotilla {
    private Flotilla() {}

    /** Runs the {@code flotilla} command and exits the JVM with its exit code. */
    public static void main(String[] args) {
        io.flotilla.cli.Flotilla.main(args);
    }
}
