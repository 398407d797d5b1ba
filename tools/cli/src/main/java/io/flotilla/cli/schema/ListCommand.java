package io.flotilla.cli.schema;

import io.flotilla.cli.output.Escapes;
import io.flotilla.cli.output.Listing;
import io.flotilla.schemas.client.RegistryClient;
import io.flotilla.schemas.client.SchemaVersion;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code flotilla schema list}. */
@Command(name = "list", description = "List the subjects, one name per line, or the versions of one.")
final class ListCommand extends RegistryCommand {
    @Parameters(paramLabel = "SUBJECT", arity = "0..1", description = SchemaCommand.SUBJECT)
    private @Nullable String subject;

    @Option(names = "--deleted", description = "Also what is soft-deleted.")
    private boolean deleted;

    @Option(
            names = {"-l", "--details"},
            description = "Add each subject's newest version and compatibility level.")
    private boolean details;

    @Option(names = "--json", description = "Print JSON with these details, for programs.")
    private boolean json;

    @Override
    public Integer call() {
        requireName(subject);
        RegistryClient registry = connect();
        if (subject != null) {
            versions(registry, subject).print(out(), json);
        } else if (details || json) {
            subjects(registry).print(out(), json);
        } else {
            registry.subjects(deleted).forEach(name -> out().println(Escapes.line(name)));
        }
        return 0;
    }

    private Listing subjects(RegistryClient registry) {
        Listing listing = new Listing("subject", "type", "version", "id", "compatibility", "deleted");
        Set<String> live = registry.subjects(false);
        for (String name : deleted ? registry.subjects(true) : live) {
            boolean isLive = live.contains(name);
            RegistryClient.find(() -> registry.version(
                            name,
                            isLive
                                    ? RegistryClient.LATEST
                                    : registry.versions(name, true).last()))
                    .ifPresent(newest -> listing.row(
                            name,
                            newest.schema().type(),
                            newest.version(),
                            newest.id(),
                            registry.compatibility(name),
                            !isLive));
        }
        return deleted || json ? listing : listing.without("deleted");
    }

    private Listing versions(RegistryClient registry, String name) {
        Listing listing = new Listing("version", "id", "type", "references", "deleted");
        Set<Integer> all = registry.versions(name, deleted);
        Set<Integer> live = deleted
                ? RegistryClient.find(() -> registry.versions(name, false)).orElseGet(TreeSet::new)
                : all;
        for (int number : all) {
            SchemaVersion version = registry.version(name, number);
            listing.row(
                    number,
                    version.id(),
                    version.schema().type(),
                    version.schema().references(),
                    !live.contains(number));
        }
        return deleted || json ? listing : listing.without("deleted");
    }
}
