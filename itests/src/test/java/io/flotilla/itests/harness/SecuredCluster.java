package io.flotilla.itests.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/** Broker processes with SASL_SSL, SCRAM and ACLs. A test takes three as a parameter through {@link Shared}. */
public final class SecuredCluster implements AutoCloseable {
    private final Path directory;
    private final ProcessCluster brokers;
    private final Account admin;
    private final IntFunction<Map<String, String>> more;

    /** Starts a cluster for one test, with further properties. */
    public SecuredCluster(String name, int count, Map<String, String> more) {
        this(name, Site.onLoopback(count), id -> more);
    }

    /** The same at these sites, with further properties by broker id. */
    public SecuredCluster(String name, List<Site> sites, IntFunction<Map<String, String>> more) {
        this(name, sites, Release.PRESENT, more);
    }

    /** The same on any release. */
    public SecuredCluster(String name, List<Site> sites, Release release, IntFunction<Map<String, String>> more) {
        this.more = more;
        int count = sites.size();
        directory = TestDirectory.empty(name);
        brokers = ProcessCluster.stopped(sites, count, directory);
        admin = Account.create("admin", brokers.bootstrap(), directory);
        try {
            for (int id = 1; id <= count; id++) {
                brokers.startBroker(id, release, properties(id));
            }
            brokers.awaitReady();
            awaitLogin(admin);
        } catch (IOException e) {
            close();
            throw new UncheckedIOException(e);
        } catch (RuntimeException | Error e) {
            close();
            throw e;
        }
    }

    private Map<String, String> properties(int id) {
        Map<String, String> all = new HashMap<>();
        all.put("listeners", "SASL_SSL://127.0.0.1:" + brokers.port(id));
        all.put("inter.broker.secret", "the secret of the test cluster");
        all.put("ssl.keystore.location", TestCertificates.BROKER_FILE.toString());
        all.put("ssl.truststore.location", TestCertificates.CA_FILE.toString());
        all.put("sasl.enabled.mechanisms", "SCRAM-SHA-512");
        all.put("sasl.scram.initial.users", admin.name() + "=" + admin.password());
        all.put("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        all.put("super.users", "User:" + admin.name());
        all.put("transaction.state.log.num.partitions", "5");
        all.putAll(more.apply(id));
        return all;
    }

    /** Stops a broker cleanly, starts it on a release with still further properties, and waits until all brokers are ready. */
    public void restart(int id, Release release, Map<String, String> further) throws IOException, InterruptedException {
        assertThat(brokers.stop(id)).as("the exit code of broker %d", id).isZero();
        Map<String, String> properties = properties(id);
        properties.putAll(further);
        brokers.startBroker(id, release, properties);
        brokers.awaitReady();
    }

    public ProcessCluster brokers() {
        return brokers;
    }

    /** The super user. */
    public Account admin() {
        return admin;
    }

    /** Creates a user with all rights on the topics, groups and transactional ids that start with its name, and no others. */
    public Account createUser(String name) {
        Account user = Account.create(name, brokers.bootstrap(), directory);
        admin.cli()
                .out(
                        "acl create --user %1$s --operation all --prefixed --topic %1$s --group %1$s --transactional-id %1$s"
                                .formatted(name));
        admin.cli().reading(user.password() + "\n").out("user create " + name);
        awaitLogin(user);
        return user;
    }

    /** Brokers apply metadata in order, so one that knows the user also knows the ACLs that came before. */
    public void awaitLogin(Account user) {
        for (String broker : brokers.bootstrap().split(",", -1)) {
            Await.untilAsserted(() -> user.cli(broker).out("topic list"));
        }
    }

    @Override
    public void close() {
        brokers.close();
    }

    /** Starts one cluster for all test classes. After each class the brokers' logs must be free of leaks and errors. */
    public static final class Shared implements ParameterResolver, AfterAllCallback {
        private static final Namespace NAMESPACE = Namespace.create(Shared.class);

        @Override
        public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
            return parameter.getParameter().getType() == SecuredCluster.class;
        }

        @Override
        public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
            return context.getRoot()
                    .getStore(NAMESPACE)
                    .computeIfAbsent("cluster", key -> new SecuredCluster("secured", 3, Map.of()));
        }

        @Override
        public void afterAll(ExtensionContext context) throws IOException {
            SecuredCluster started = context.getRoot().getStore(NAMESPACE).get("cluster", SecuredCluster.class);
            if (started != null) {
                started.brokers.assertLogsClean();
            }
        }
    }
}
