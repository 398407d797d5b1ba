package io.flotilla.broker.features.connections;

import io.flotilla.broker.config.listeners.SaslProperties;
import io.flotilla.broker.config.read.Secret;
import io.flotilla.broker.config.read.UserPasswords;
import io.flotilla.broker.controller.MetadataLeader;
import io.flotilla.broker.core.BrokerParts;
import io.flotilla.broker.env.PeriodicTask;
import io.flotilla.broker.env.RandomSource;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.security.ScramUsers;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.wire.message.AlterUserScramCredentialsRequest;
import io.flotilla.wire.message.AlterUserScramCredentialsRequest.Upsertion;
import io.flotilla.wire.sasl.ScramMechanism;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the configured first users if this broker leads the metadata of a cluster that has never had a user. Thread-safe. */
@NullMarked
final class InitialUsers {
    private static final Logger LOG = LoggerFactory.getLogger(InitialUsers.class);
    private static final long POLL_MS = 100;

    /** A metadata leader that has the property needs far less time. */
    private static final long MAX_WAIT_MS = 10_000;

    private final BrokerParts parts;
    private final MetadataLeader leader;
    private final PeriodicTask task;
    private volatile Map<String, Secret> passwords = Map.of();

    /** How long this registered broker has waited for another metadata leader to create the users. Written on the metadata loop. */
    private volatile long waitedMs;

    InitialUsers(BrokerParts parts, MetadataLeader leader) {
        this.parts = parts;
        this.leader = leader;
        this.task = PeriodicTask.everyAsync(parts.metadataLoop(), POLL_MS, this::createIfDue);
    }

    /** Reads the users, and starts to wait for the moment to create them. */
    void start() throws IOException {
        Map<String, Secret> all = new LinkedHashMap<>();
        String file = parts.config().get(SaslProperties.INITIAL_USERS_FILE);
        if (file != null) {
            all.putAll(read(file));
        }
        Map<String, Secret> inline = parts.config().get(SaslProperties.INITIAL_USERS);
        if (inline != null) {
            all.putAll(inline);
        }
        passwords = all;
        if (!all.isEmpty()) {
            task.start();
        }
    }

    void stop() {
        task.stop();
    }

    /** Whether first users are configured and the image does not have them yet. */
    boolean arePending(MetadataImage image) {
        return !passwords.isEmpty() && !image.scramUsers().isInitialized();
    }

    /**
     * Whether the broker should wait for the users before it is ready. The wait is limited because in a rolling restart the
     * metadata leader may get the property last.
     */
    boolean delayReadiness(MetadataImage image) {
        return arePending(image) && waitedMs < MAX_WAIT_MS;
    }

    private Map<String, Secret> read(String file) throws IOException {
        String where = SaslProperties.INITIAL_USERS_FILE + ": " + file;
        try {
            return UserPasswords.ofFile(SmallFiles.read(parts.environment().files(), Path.of(file)), file);
        } catch (IOException e) {
            throw new IOException(where + " cannot be read (" + e + "); once the users exist, remove the property", e);
        } catch (IllegalArgumentException e) {
            throw new IOException(where + ": " + e.getMessage(), e);
        }
    }

    private CompletableFuture<?> createIfDue() {
        MetadataImage image = parts.metadata().image();
        if (!arePending(image)) {
            task.stop();
        } else if (parts.leadsMetadata()) {
            byte[] key = parts.environment().random().secretBytes(ScramUsers.KEY_BYTES);
            return CompletableFuture.supplyAsync(
                            this::derive, parts.environment().scheduler().blocking())
                    .thenCompose(request -> leader.run(controller -> controller.initializeUsers(request, key)))
                    .handle((response, failure) -> {
                        if (failure != null) {
                            LOG.debug("Failed to create the first users; trying again", failure);
                        } else if (!response.results().isEmpty()) {
                            LOG.info("Created the cluster's first users: {}", passwords.keySet());
                        }
                        return failure == null;
                    });
        } else if (delayReadiness(image) && image.isRegistered(parts.config().nodeId(), parts.incarnation())) {
            countWait();
        }
        return CompletableFuture.completedFuture(null);
    }

    private void countWait() {
        long waited = waitedMs + POLL_MS;
        waitedMs = waited;
        if (waited >= MAX_WAIT_MS) {
            LOG.warn(
                    "The first users do not exist yet, so SCRAM logins fail. The metadata leader creates them once it has"
                            + " sasl.scram.initial.users too; set it on all brokers, and continue the rolling restart");
        }
    }

    private AlterUserScramCredentialsRequest derive() {
        RandomSource random = parts.environment().random();
        List<Upsertion> upsertions = new ArrayList<>();
        passwords.forEach((name, password) -> {
            for (ScramMechanism mechanism : ScramMechanism.values()) {
                int iterations = ScramMechanism.MIN_ITERATIONS;
                byte[] salt = ScramMechanism.salt(random.secretBytes(mechanism.keyBytes()));
                byte[] salted = mechanism.saltedPassword(password.reveal(), salt, iterations);
                upsertions.add(new Upsertion(
                        name, mechanism.type(), iterations, salt, salted, new byte[0], new byte[0], false));
            }
        });
        return new AlterUserScramCredentialsRequest(List.of(), upsertions);
    }
}
