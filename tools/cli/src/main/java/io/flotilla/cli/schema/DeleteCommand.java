package io.flotilla.cli.schema;

import io.flotilla.cli.options.Usage;
import io.flotilla.cli.output.Escapes;
import io.flotilla.cli.output.Listing;
import io.flotilla.client.preview.Preview;
import io.flotilla.schemas.client.RegistryClient;
import io.flotilla.wire.text.Amounts;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code flotilla schema delete}. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields
@Command(name = "delete", description = "Soft-delete a subject or one version. Records that use it stay readable.")
final class DeleteCommand extends RegistryCommand {
    @Parameters(paramLabel = "SUBJECT", description = SchemaCommand.SUBJECT)
    private String subject;

    @Option(names = "--version", paramLabel = "N", description = "Only this version.")
    private @Nullable Integer version;

    @Option(names = "--permanent", description = "Delete it for good. Records that use it can no longer be decoded.")
    private boolean permanent;

    @Option(names = "--yes", description = "Do it. Without this, --permanent only shows what it would delete.")
    private boolean yes;

    @Override
    public Integer call() {
        requireName(subject);
        new Usage(spec).requirePositive("--version", version, Integer.MAX_VALUE);
        RegistryClient registry = connect();
        String what = (version == null ? "subject " : "version " + version + " of ") + Escapes.line(subject);
        if (!permanent) {
            registry.delete(subject, version, false);
            out().println("Soft-deleted " + what);
            return 0;
        }
        Set<Integer> versions = version == null
                ? registry.versions(subject, true)
                : Set.of(registry.version(subject, version).version());
        confirmation().warn(Preview.of("Records that use " + what + " can no longer be decoded."));
        if (!yes) {
            out().printf(
                            "This deletes %s of %s for good: %s. Records that use them can no longer be decoded.%n",
                            Amounts.count(versions.size(), "version"), Escapes.line(subject), Listing.text(versions));
            out().println("Nothing was changed. Add --yes to do it.");
            return 0;
        }
        Set<Integer> live =
                RegistryClient.find(() -> registry.versions(subject, false)).orElseGet(TreeSet::new);
        if (!Collections.disjoint(live, versions)) {
            registry.delete(subject, version, false);
        }
        registry.delete(subject, version, true);
        out().println("Permanently deleted " + what);
        return 0;
    }
}
