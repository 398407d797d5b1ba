package io.flotilla.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.schemas.model.InvalidDataException;
import io.flotilla.schemas.model.InvalidSchemaException;
import io.flotilla.schemas.model.Schema;
import java.nio.ByteBuffer;
import java.util.List;

/** Any payload is decoded to one line or refused, and any JSON is encoded to a valid payload or refused. */
public final class ProtobufPayloadFuzzer {
    private static final Schema SCHEMA = schema();

    private ProtobufPayloadFuzzer() {}

    public static List<byte[]> seeds() throws InvalidDataException {
        String json = """
                {"a": 1.5, "b": {"k": {"c": "A"}}, "e": [1, -2], "f": {"@type": "x/p.M", "e": [3],
                "[p.x]": 1, "f": {"@type": "x/Unknown", "@bytes": "CAE="}}}""";
        return List.of(json.getBytes(UTF_8), SCHEMA.encode(json, null));
    }

    public static void fuzzerTestOneInput(byte[] input) throws InvalidDataException {
        try {
            Fuzz.check(!SCHEMA.decode(ByteBuffer.wrap(input)).contains("\n"), "the JSON has several lines");
            SCHEMA.otherForms(ByteBuffer.wrap(input));
            SCHEMA.messageOf(ByteBuffer.wrap(input));
            SCHEMA.typedReader().read(ByteBuffer.wrap(input));
        } catch (InvalidDataException e) {
            Fuzz.check(!e.getMessage().isBlank(), "the refusal has no reason");
        }
        byte[] payload;
        try {
            payload = SCHEMA.encode(new String(input, UTF_8), null);
        } catch (InvalidDataException e) {
            return;
        }
        SCHEMA.validate(ByteBuffer.wrap(payload));
    }

    private static Schema schema() {
        try {
            return ProtobufSchemaFuzzer.parse(ProtobufSchemaFuzzer.PROTO2);
        } catch (InvalidSchemaException e) {
            throw new AssertionError(e);
        }
    }
}
