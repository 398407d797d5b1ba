package io.flotilla.broker.core;

import io.flotilla.broker.component.Component;
import io.flotilla.broker.config.AuthorizerConfig;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.properties.AuthorizerProperties;
import io.flotilla.broker.env.Environment;
import io.flotilla.broker.env.PeriodicTask;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metrics.Counter;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.request.Gatekeeper;
import io.flotilla.broker.security.acl.Acls;
import io.flotilla.broker.security.acl.Authorizer;
import io.flotilla.broker.security.audit.AuditFile;
import io.flotilla.broker.security.audit.AuditLog;
import io.flotilla.broker.security.audit.ChangeLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Authorization by ACLs and the audit log. The ACL APIs are among the controller's and the describing handlers. */
@NullMarked
final class AuthorizationComponent implements Component {
    private static final long MAX_AUDIT_FILE_BYTES = 64 << 20;

    private final BrokerConfig config;
    private final MetadataCache metadata;
    private final long incarnation;
    private final @Nullable AuditFile auditFile;
    private final @Nullable PeriodicTask auditCounts;
    private final @Nullable Authorizer authorizer;
    private final Gatekeeper gatekeeper;
    private volatile boolean loaded;

    AuthorizationComponent(
            BrokerConfig config, Environment environment, Metrics metrics, MetadataCache metadata, long incarnation) {
        this.config = config;
        this.metadata = metadata;
        this.incarnation = incarnation;
        Path file = AuthorizerConfig.auditFile(config);
        Counter dropped = metrics.counter("flotilla_audit_events_dropped", "Events that the audit log did not record");
        this.auditFile = file == null
                ? null
                : new AuditFile(
                        file,
                        MAX_AUDIT_FILE_BYTES,
                        config.nodeId(),
                        environment.files(),
                        environment.scheduler().blocking(),
                        environment.clock(),
                        dropped::increment);
        this.auditCounts = auditFile == null
                ? null
                : PeriodicTask.every(
                        environment.scheduler().loop(0), AuditFile.COUNT_INTERVAL_MS, auditFile::writeCounts);
        this.authorizer = AuthorizerConfig.isOn(config)
                ? new Authorizer(
                        AuthorizerConfig.superUsers(config),
                        config.get(AuthorizerProperties.ALLOW_UNPROTECTED),
                        this::acls)
                : null;
        this.gatekeeper = new Gatekeeper(authorizer, new ChangeLog(audit(), environment.clock()));
    }

    /** Null until the image has this process's registration: an older image may lack a denial. */
    private @Nullable Acls acls() {
        if (!loaded) {
            if (!metadata.image().isRegistered(config.nodeId(), incarnation)) {
                return null;
            }
            loaded = true;
        }
        return metadata.image().acls();
    }

    @Nullable
    Authorizer authorizer() {
        return authorizer;
    }

    Gatekeeper gatekeeper() {
        return gatekeeper;
    }

    AuditLog audit() {
        return auditFile == null ? AuditLog.OFF : auditFile;
    }

    @Override
    public void start() throws IOException {
        if (auditCounts != null) {
            auditCounts.start();
        }
        String named = config.get(AuthorizerProperties.AUDIT_FILE);
        // The default file is in a log directory, and a broker starts even if one of those has failed.
        if (auditFile != null && named != null) {
            try {
                auditFile.create();
            } catch (IOException e) {
                throw new IOException("Cannot write audit.log.file " + named + ": " + e, e);
            }
        }
    }

    @Override
    public CompletableFuture<Void> stop() {
        if (auditCounts != null) {
            auditCounts.stop();
        }
        return auditFile == null ? CompletableFuture.completedFuture(null) : auditFile.stop();
    }
}
