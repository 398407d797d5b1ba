package io.flotilla.itests.harness;

import io.flotilla.broker.Broker;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.cli.server.BrowserRelay;
import io.flotilla.console.Console;
import io.flotilla.console.ConsoleSettings;
import io.flotilla.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;

/** One broker in this process with a SASL_SSL listener and ACLs on. Its first user, admin, is a super user. */
public final class SaslBroker implements AutoCloseable {
    public static final String PASSWORD = "admin-s3cret";

    public final Path data;
    public final String bootstrap = FreePorts.address();
    private final BrokerConfig config;
    private Broker broker;

    public SaslBroker(String name, Map<String, String> extra) throws Exception {
        data = TestDirectory.empty(name);
        Map<String, String> properties = new HashMap<>(extra);
        properties.put("node.id", "1");
        properties.put("listeners", "SASL_SSL://" + bootstrap);
        properties.put("metrics.listener", "127.0.0.1:0");
        properties.put("log.dirs", data.toString());
        properties.put("ssl.keystore.type", "PEM");
        properties.put("ssl.keystore.location", TestCertificates.BROKER_FILE.toString());
        properties.put("sasl.scram.initial.users", "admin=" + PASSWORD);
        properties.put("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        properties.put("super.users", "User:admin");
        config = BrokerConfig.of(properties);
        start();
    }

    public void start() throws Exception {
        broker = Broker.start(config);
        broker.ready().get(60, TimeUnit.SECONDS);
    }

    /** Starts the console that the properties describe. The caller closes it. */
    public Console startConsole() throws IOException {
        return Console.start(
                ConsoleSettings.of(config).orElseThrow(),
                broker.memory(),
                (browser, user) -> new BrowserRelay(broker, browser, user));
    }

    /** The settings of a Java client that logs in with a password. */
    public static Map<String, Object> login(String mechanism, String user, String password) {
        Map<String, Object> settings = TestCertificates.anonymous();
        settings.put("security.protocol", "SASL_SSL");
        settings.put("sasl.mechanism", mechanism);
        settings.put(
                "sasl.jaas.config",
                "org.apache.kafka.common.security.%s required username=\"%s\" password=\"%s\";"
                        .formatted(
                                mechanism.equals("PLAIN") ? "plain.PlainLoginModule" : "scram.ScramLoginModule",
                                user,
                                password));
        return settings;
    }

    public Clients clients(String mechanism, String user, String password) {
        return new Clients(bootstrap, login(mechanism, user, password));
    }

    public Admin admin() {
        return clients("SCRAM-SHA-512", "admin", PASSWORD).admin();
    }

    /** Runs commands as admin. */
    public Cli cli() throws IOException {
        Path file = data.resolveSibling(data.getFileName() + ".properties");
        Account admin = new Account("admin", bootstrap, file);
        Files.writeString(file, admin.properties("").replace(admin.password(), PASSWORD));
        return admin.cli();
    }

    public String createTopic(String topic) throws Exception {
        try (Admin admin = admin()) {
            Clients.get(admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1)))
                    .all());
        }
        return topic;
    }

    /** Produces and consumes with kafka-python; the secret is admin's password or token. */
    public Command python(String topic, String mechanism, String secret) {
        return Command.of("/usr/bin/python3", "src/test/resources/clients/kafka_python_sasl.py")
                .and(bootstrap, TestCertificates.CA_FILE.toAbsolutePath().toString(), topic, mechanism, secret);
    }

    /** Like {@link #python}, with kafkajs. */
    public Command node(String topic, String mechanism, String secret) {
        return Command.of("env", "NODE_PATH=target/clients/node_modules", "node")
                .and("src/test/resources/clients/kafkajs_sasl.js")
                .and(bootstrap, TestCertificates.CA_FILE.toAbsolutePath().toString(), topic, mechanism, secret);
    }

    public Command kcat(String mechanism) {
        return Command.of("kcat", "-b", bootstrap, "-X", "security.protocol=SASL_SSL")
                .and("-X", "ssl.ca.location=" + TestCertificates.CA_FILE, "-X", "sasl.mechanism=" + mechanism);
    }

    @Override
    public void close() {
        broker.shutdown();
    }
}
