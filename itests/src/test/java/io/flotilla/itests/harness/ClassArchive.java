package io.flotilla.itests.harness;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** An archive of a broker's classes. It saves each broker process a third of the CPU time of its start. */
public final class ClassArchive {
    /** Writing the archive costs about as much as it saves this many processes, so the first ones run without it. */
    private static final int BREAK_EVEN = 8;

    private static int processes;
    private static List<String> options = List.of("-cp", Release.PRESENT.classPath());

    private ClassArchive() {}

    /** Java's options for one more process with this JVM's class path. One call takes seconds, because it writes the archive. */
    public static synchronized List<String> options() {
        if (processes++ == BREAK_EVEN) {
            options = write();
        }
        return options;
    }

    private static List<String> write() {
        String classPath = Release.PRESENT.classPath();
        // Only the JVMs that Maven forks start enough brokers to pay for it.
        if (System.getProperty(Fork.PROPERTY) == null) {
            return List.of("-cp", classPath);
        }
        // An archive holds only classes from jars, and its class path must be the start of the one that uses it.
        String jars = entries(classPath, true);
        Path archive = TestDirectory.empty("class-archive").resolve("classes");
        boolean written = Command.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString())
                .and(BrokerProcess.NATIVE_ACCESS)
                .and(
                        "-XX:ArchiveClassesAtExit=" + archive,
                        "-Xmx512m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        jars,
                        "io.flotilla.broker.cli.Flotilla",
                        "warm-up")
                .works();
        return written && Files.exists(archive)
                ? List.of(
                        "-XX:SharedArchiveFile=" + archive,
                        // The JDK's own archive lacks our native access, and the JVM would say so on standard output.
                        "-Xlog:cds=off",
                        "-cp",
                        jars + File.pathSeparator + entries(classPath, false))
                : List.of("-cp", classPath);
    }

    private static String entries(String classPath, boolean jars) {
        return Stream.of(classPath.split(File.pathSeparator, -1))
                .filter(entry -> !entry.isEmpty() && entry.endsWith(".jar") == jars)
                .collect(Collectors.joining(File.pathSeparator));
    }
}
