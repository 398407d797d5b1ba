package io.flotilla.schemas.protobuf;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.schemas.model.InvalidSchemaException;
import io.flotilla.schemas.model.SchemaLimits;
import io.flotilla.schemas.model.SchemaSource;
import io.flotilla.schemas.model.SchemaSource.Reference;
import io.flotilla.schemas.model.SchemaType;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;

/** Short ways to parse test schemas. */
final class Protos {
    static final String PROTO3 = "syntax = \"proto3\";\n";

    private Protos() {}

    static ProtobufSchema parse(String text, Reference... references) throws InvalidSchemaException {
        return ProtobufSchema.parse(source(text, references), SchemaLimits.DEFAULT, true);
    }

    static SchemaSource source(String text, Reference... references) {
        return new SchemaSource(SchemaType.PROTOBUF, text, List.of(references));
    }

    static Reference reference(String name, String text, Reference... references) {
        return new Reference(name, source(text, references));
    }

    static Reference base() {
        return reference("base.proto", text("base.proto"));
    }

    static String text(String resource) {
        return new String(bytes(resource), UTF_8);
    }

    static byte[] bytes(String resource) {
        try (InputStream in = Protos.class.getResourceAsStream(resource)) {
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
