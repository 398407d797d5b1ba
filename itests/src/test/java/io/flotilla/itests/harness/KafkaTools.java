package io.flotilla.itests.harness;

import java.nio.file.Path;

/** Runs Kafka's command-line tools, each in a JVM of its own. */
public final class KafkaTools {
    private KafkaTools() {}

    /** One of Kafka's tools, with the tests' class path; quiet, but for errors. */
    public static Command tool(String main) {
        return Command.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString())
                .and(BrokerProcess.NO_VERIFICATION)
                .and(
                        "-Xmx256m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-Dlogback.configurationFile=logback.xml",
                        "-Dflotilla.log.level=ERROR",
                        "-cp",
                        System.getProperty("java.class.path"),
                        main);
    }
}
