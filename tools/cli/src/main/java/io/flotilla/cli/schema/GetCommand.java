package io.flotilla.cli.schema;

import io.flotilla.cli.options.Usage;
import io.flotilla.cli.output.HumanWriter;
import io.flotilla.cli.output.Json;
import io.flotilla.schemas.client.RegistryClient;
import io.flotilla.schemas.client.SchemaText;
import io.flotilla.schemas.client.SchemaVersion;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code flotilla schema get}. */
@Command(name = "get", description = "Print a schema, as a file that `schema register` reads.")
final class GetCommand extends RegistryCommand {
    @Parameters(paramLabel = "SUBJECT", arity = "0..1", description = SchemaCommand.SUBJECT)
    private @Nullable String subject;

    @Option(names = "--version", paramLabel = "N", description = "This version of the subject (default: the newest).")
    private @Nullable Integer version;

    @Option(
            names = "--id",
            paramLabel = "N",
            description = "The schema with this id, in the context of SUBJECT if given.")
    private @Nullable Integer id;

    @Option(names = "--json", description = "Print JSON with the subject, version, id and references too.")
    private boolean json;

    @Override
    public Integer call() {
        Usage usage = new Usage(spec);
        requireName(subject);
        usage.require(subject != null || id != null, "Give a SUBJECT or --id.");
        usage.requireAtMostOne("--version", "--id");
        usage.requirePositive("--version", version, Integer.MAX_VALUE);
        String name = Objects.requireNonNullElse(subject, "");
        SchemaVersion found = id == null
                ? connect().version(name, Objects.requireNonNullElse(version, RegistryClient.LATEST))
                : connect().byId(id, name);
        SchemaText schema = found.schema();
        if (json) {
            List<?> references = schema.references().stream()
                    .map(one -> Json.object("name", one.name(), "subject", one.subject(), "version", one.version()))
                    .toList();
            out().println(Json.of(Json.object(
                    "subject",
                    found.subject(),
                    "version",
                    found.subject() == null ? null : found.version(),
                    "id",
                    found.id(),
                    "type",
                    schema.type(),
                    "references",
                    references,
                    "schema",
                    schema.text())));
        } else {
            HumanWriter.forDocument(out()).println(schema.indented());
        }
        return 0;
    }
}
