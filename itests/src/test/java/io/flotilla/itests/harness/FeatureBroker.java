package io.flotilla.itests.harness;

import io.flotilla.testing.FreePorts;
import java.net.URI;
import java.util.HashMap;
import java.util.Map;

/**
 * One broker process with the features that are off by default: SASL_SSL, ACLs, an object store, the schema registry, the console and a
 * mirror link. Its background work runs at short intervals. Tests get it from {@link SharedCluster}.
 */
public final class FeatureBroker {
    /** The mirror link whose source is the shared cluster of three. */
    public static final String LINK = "shared";

    private final SecuredCluster cluster;
    private final URI console;

    FeatureBroker(String mirrorSource) {
        int[] ports = FreePorts.find(2);
        console = URI.create("https://127.0.0.1:" + ports[0]);
        Map<String, String> properties = new HashMap<>();
        properties.put("console.listener", console.getAuthority());
        properties.put("schema.registry.listener", "127.0.0.1:" + ports[1]);
        properties.put("log.cleaner.backoff.ms", "200");
        properties.put("log.retention.check.interval.ms", "200");
        properties.put("remote.log.storage.system.enable", "true");
        properties.put("remote.storage.url", "file://" + TestDirectory.empty("features-store"));
        properties.put("remote.storage.upload.interval.ms", "200");
        properties.put("remote.storage.backup.interval.ms", "500");
        properties.put("remote.storage.delete.delay.ms", "3600000");
        properties.put("mirror.link." + LINK + ".bootstrap.servers", mirrorSource);
        properties.put("mirror.sync.interval.ms", "500");
        properties.put("mirror.promotion.quiet.ms", "200");
        cluster = new SecuredCluster("features", 1, properties);
    }

    public SecuredCluster cluster() {
        return cluster;
    }

    /** Runs commands as the super user. */
    public Cli cli() {
        return cluster.admin().cli();
    }

    /** Clients of the super user. */
    public Clients clients() {
        return cluster.admin().clients();
    }

    public URI console() {
        return console;
    }
}
