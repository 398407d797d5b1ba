package io.flotilla.cli.options;

import io.flotilla.cli.local.LocalCluster;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The cluster that a command talks to.
 *
 * @param origin the option, variable, file or profile that gave the address, for messages
 * @param config null for a connection without TLS and SASL
 */
@NullMarked
public record Target(
        String bootstrap, String origin, @Nullable CommandConfig config) {
    static final String DIR = "--dir";

    /** The local cluster in a directory, as its super user if it has one. */
    public static Target local(Path dir) {
        LocalCluster cluster = LocalCluster.open(dir);
        if (cluster.brokers().isEmpty()) {
            throw new CommandException("there is no cluster in " + cluster.dir());
        }
        return new Target(cluster.bootstrap(), DIR, cluster.isSecure() ? new CommandConfig(cluster.adminFile()) : null);
    }

    boolean isProfile() {
        return config != null && config.isProfile();
    }
}
