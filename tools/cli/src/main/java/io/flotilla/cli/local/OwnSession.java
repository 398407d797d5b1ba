package io.flotilla.cli.local;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * How a broker is started so that it is on its own, as under a service manager: a terminal's Ctrl-C and hang-up do not reach it, and
 * where processors are busy Linux divides them between sessions first (autogroup, sched(7)), not between the threads of all.
 */
public final class OwnSession {
    private OwnSession() {}

    /** The program that a command is given to as arguments; where there is no {@code setsid}, {@code nohup} does half. */
    public static String program() {
        return isOnPath("setsid") ? "setsid" : "nohup";
    }

    private static boolean isOnPath(String program) {
        for (String directory : System.getenv().getOrDefault("PATH", "").split(File.pathSeparator)) {
            if (Files.isExecutable(Path.of(directory, program))) {
                return true;
            }
        }
        return false;
    }
}
