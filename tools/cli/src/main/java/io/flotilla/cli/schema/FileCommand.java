package io.flotilla.cli.schema;

import io.flotilla.broker.config.read.TextLines;
import io.flotilla.broker.config.read.UnreadableFileException;
import io.flotilla.cli.options.CommandException;
import io.flotilla.cli.output.Escapes;
import io.flotilla.cli.output.Json;
import io.flotilla.schemas.client.RegistryClient;
import io.flotilla.schemas.client.SchemaText;
import io.flotilla.schemas.client.SchemaVersion;
import io.flotilla.schemas.model.SchemaType;
import io.flotilla.wire.text.Amounts;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** What {@code flotilla schema register} and {@code check} share: a schema from a file. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields
abstract class FileCommand extends RegistryCommand {
    private static final int MAX_FILE_BYTES = 16 << 20;

    @ParentCommand
    private SchemaCommand parent;

    @Parameters(index = "0", paramLabel = "SUBJECT", description = SchemaCommand.SUBJECT)
    String subject;

    @Parameters(index = "1", paramLabel = "FILE", description = "The schema, or - for the standard input.")
    private String file;

    @Option(
            names = "--type",
            paramLabel = "TYPE",
            description = "avro, protobuf or json (default: by the file's name and content).")
    private @Nullable SchemaType type;

    @Option(
            names = "--reference",
            paramLabel = "NAME=SUBJECT:VERSION",
            description = "A schema that this one uses, by its type name, import path or URL; may be repeated.")
    private List<String> references = new ArrayList<>();

    @Option(names = "--normalize", description = "Ignore differences of order that have no meaning.")
    boolean normalize;

    @Option(names = "--json", description = Json.HELP)
    boolean json;

    @Command(name = "register", description = "Add a schema to a subject, unless the subject has it already.")
    static final class Register extends FileCommand {
        @Override
        public Integer call() throws IOException {
            SchemaText schema = read();
            SchemaVersion version = connect().register(subject, schema, normalize);
            out().println(
                            json
                                    ? Json.of(Json.object(
                                            "subject", subject, "version", version.version(), "id", version.id()))
                                    : "Registered as version %d of %s, with id %d"
                                            .formatted(version.version(), Escapes.line(subject), version.id()));
            return 0;
        }
    }

    @Command(
            name = "check",
            description = "Say whether a schema is compatible with a subject, and why not. It changes nothing.",
            exitCodeListHeading = "%nExit codes:%n",
            exitCodeList = {"0:compatible", "1:incompatible, invalid, or the check failed", "2:wrong usage"})
    static final class Check extends FileCommand {
        @Override
        public Integer call() throws IOException {
            SchemaText schema = read();
            RegistryClient registry = connect();
            RegistryClient.Verdict verdict = registry.check(subject, schema, normalize);
            String level = registry.compatibility(subject);
            if (json) {
                out().println(Json.of(Json.object(
                        "subject",
                        subject,
                        "compatibility",
                        level,
                        "compatible",
                        verdict.compatible(),
                        "reasons",
                        verdict.reasons())));
            } else {
                out().printf(
                                "%s with %s (%s)%n",
                                verdict.compatible() ? "Compatible" : "Not compatible",
                                Escapes.line(subject),
                                Escapes.line(level));
                verdict.reasons().forEach(reason -> out().println("  " + Escapes.line(reason)));
            }
            return verdict.compatible() ? 0 : 1;
        }
    }

    final SchemaText read() throws IOException {
        requireName(subject);
        List<SchemaText.Reference> parsed;
        try {
            parsed = references.stream().map(SchemaText.Reference::parse).toList();
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), "--reference: " + e.getMessage());
        }
        String text = text();
        return new SchemaText(type == null ? typeOf(text) : type, text, parsed);
    }

    private String text() throws IOException {
        boolean piped = file.equals("-");
        String name = piped ? "the standard input" : file;
        if (!piped && (!Files.isReadable(Path.of(file)) || Files.isDirectory(Path.of(file)))) {
            throw new CommandException(name + " does not exist or is not a readable file");
        }
        try (InputStream in = piped ? parent.in : Files.newInputStream(Path.of(file))) {
            byte[] bytes = in.readNBytes(MAX_FILE_BYTES + 1);
            if (bytes.length > MAX_FILE_BYTES) {
                throw new CommandException(name + " is larger than " + Amounts.bytes(MAX_FILE_BYTES));
            }
            String text = String.join("\n", TextLines.decode(bytes, name));
            if (text.isBlank()) {
                throw new CommandException(name + " is empty");
            }
            return text;
        } catch (UnreadableFileException e) {
            throw new CommandException(String.valueOf(e.getMessage()));
        }
    }

    private SchemaType typeOf(String text) {
        String name = file.toLowerCase(Locale.ROOT);
        if (name.endsWith(".avsc") || name.endsWith(".proto")) {
            return name.endsWith(".avsc") ? SchemaType.AVRO : SchemaType.PROTOBUF;
        }
        return SchemaText.guessType(text)
                .orElseThrow(
                        () -> new ParameterException(
                                spec.commandLine(),
                                "The schema could be Avro or JSON Schema, or is not valid JSON. Add --type avro or --type json."));
    }
}
