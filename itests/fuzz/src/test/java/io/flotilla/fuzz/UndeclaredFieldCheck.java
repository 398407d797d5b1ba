package io.flotilla.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.schemas.model.InvalidDataException;
import io.flotilla.schemas.model.InvalidSchemaException;
import io.flotilla.schemas.model.Schema;
import io.flotilla.schemas.model.SchemaLimits;
import io.flotilla.schemas.model.SchemaSource;
import io.flotilla.schemas.model.SchemaType;
import io.flotilla.schemas.protobuf.ProtobufSchema;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** A Protobuf payload with undeclared fields is refused, or its JSON survives a round trip. Each input serves as a payload and as JSON. */
@NullMarked
final class UndeclaredFieldCheck {
    private static final Schema SCHEMA = parse("""
            syntax = "proto2";
            message M { optional int32 a = 1; optional M m = 2; map<string, M> b = 3; repeated E e = 4; }
            enum E { A = 0; }
            """);

    private UndeclaredFieldCheck() {}

    static List<String> seeds() {
        return List.of(
                // Field 1, field 2 with an undeclared field 10, an undeclared enum value, and an undeclared group 5.
                "\b\1" + "\22\3R\1a" + " \5" + "+P\1,",
                "{\"a\": 1, \"b\": {\"k\": {\"@unknown\": \"UgFh\"}}, \"@unknown\": \"IAVQAQ==\"}");
    }

    static void check(byte[] input) {
        checkPayload(input);
        try {
            checkPayload(SCHEMA.encode(new String(input, UTF_8), null));
        } catch (InvalidDataException expected) {
            // The one way to refuse JSON.
        }
    }

    private static void checkPayload(byte[] payload) {
        String json;
        byte[] again;
        try {
            json = SCHEMA.decode(ByteBuffer.wrap(payload));
            again = SCHEMA.encode(json, null);
        } catch (InvalidDataException refused) {
            return;
        }
        try {
            Fuzz.check(SCHEMA.decode(ByteBuffer.wrap(again)).equals(json), "the JSON changed in a round trip");
        } catch (InvalidDataException e) {
            throw new AssertionError("the encoder wrote a payload that the decoder refuses", e);
        }
    }

    private static Schema parse(String text) {
        try {
            return ProtobufSchema.parse(new SchemaSource(SchemaType.PROTOBUF, text), SchemaLimits.DEFAULT, true);
        } catch (InvalidSchemaException e) {
            throw new AssertionError(e);
        }
    }
}
