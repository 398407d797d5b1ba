package io.flotilla.cli.options;

import io.flotilla.schemas.client.RegistryClient;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The schema registry that a command uses. Until {@link #connect}, it loads nothing of the registry's client. */
@NullMarked
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class RegistryOptions {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(
            names = "--registry",
            paramLabel = "URL",
            description = {
                "The schema registry.",
                "(default: schema.registry.url of --command-config, else the environment's FLOTILLA_REGISTRY, else the profile's, else the cluster's own)"
            })
    private @Nullable String url;

    /** Returns the confirmation for a loss in the registry that {@link #connect} opens. */
    public Confirmation confirmation(BootstrapOption cluster) {
        return new Confirmation(spec, () -> new Registries(spec, cluster.config(), cluster::warn).name(url, cluster));
    }

    /** Returns a client of the named registry, or else of the cluster's own. */
    public RegistryClient connect(BootstrapOption cluster) {
        return new Registries(spec, cluster.config(), cluster::warn).connect(url, cluster);
    }

    /** Like {@link #connect}, but prints nothing, and returns nothing if this user can find no registry. It may still fail. */
    public Optional<RegistryClient> find(BootstrapOption cluster) {
        return new Registries(spec, cluster.config(), warning -> {}).find(cluster);
    }
}
