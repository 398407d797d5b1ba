package io.flotilla.fuzz;

import io.flotilla.schemas.Schemas;
import io.flotilla.schemas.model.InvalidDataException;
import io.flotilla.schemas.model.InvalidSchemaException;
import io.flotilla.schemas.model.Schema;
import io.flotilla.schemas.model.SchemaLimits;
import io.flotilla.schemas.model.SchemaSource;
import io.flotilla.schemas.model.SchemaType;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/**
 * An input is a schema, a line break and a payload. Each is refused with a reason or works, and a printed schema prints the same again. If
 * the payload is a schema too, the lenient policy allows every change that the strict one does. The schema's template serves as a second
 * payload.
 */
public final class AvroAndJsonFuzzer {
    private AvroAndJsonFuzzer() {}

    public static List<byte[]> seeds() {
        return Stream.of(
                        "{'type':'record','name':'R','fields':[{'name':'a','type':['null','R','string'],'default':null}]}\n\2\4\2a",
                        "{'type':'map','values':['double',{'type':'long','logicalType':'timestamp-millis'}]}\n\2\2a\2\2\0",
                        "{'type':'long','logicalType':'timestamp-micros'}\n'2026-03-01 12:00:00.5+01:00'",
                        "{'required':['a'],'properties':{'a':{'pattern':'^(x|[A-Z]{3})-[0-9]+$','minLength':6}}}\n{}",
                        "{'type':'array','items':{'type':'bytes','logicalType':'decimal','precision':4,'scale':2}}\n[1.5]",
                        "{'properties':{'a':{'$ref':'#'},'b':{'pattern':'^(?=a)[a-z]{1,3}$'}},'anyOf':[{'multipleOf':2},{'enum':[1]}]}\n{'a':{'b':'a'}}",
                        "{'properties':{'a':{'type':'number'},'b':{'type':'string'}}}\n{'properties':{'a':{'type':'integer'}}}")
                .map(seed -> seed.replace('\'', '"').getBytes(StandardCharsets.ISO_8859_1))
                .toList();
    }

    public static void fuzzerTestOneInput(byte[] input) throws InvalidSchemaException, InvalidDataException {
        String[] parts = new String(input, StandardCharsets.ISO_8859_1).split("\n", 2);
        String payload = parts[parts.length - 1];
        for (SchemaType type : List.of(SchemaType.AVRO, SchemaType.JSON)) {
            Schema schema;
            try {
                schema = Schemas.parse(new SchemaSource(type, parts[0]), SchemaLimits.DEFAULT);
            } catch (InvalidSchemaException refused) {
                continue;
            }
            Schema again = Schemas.parseStored(new SchemaSource(type, schema.text()), SchemaLimits.DEFAULT);
            Fuzz.check(again.text().equals(schema.text()), "printing is not a fixed point");
            schema.problemsReading(again);
            use(schema, payload);
            use(schema, String.valueOf(schema.template(null)));
            comparePolicies(schema, payload);
        }
    }

    private static void comparePolicies(Schema reader, String writerText) {
        Schema writer;
        try {
            writer = Schemas.parse(new SchemaSource(reader.type(), writerText), SchemaLimits.DEFAULT);
        } catch (InvalidSchemaException refused) {
            return;
        }
        boolean lenient = reader.withLenientPolicy().problemsReading(writer).isEmpty();
        Fuzz.check(lenient || !reader.problemsReading(writer).isEmpty(), "the lenient policy is stricter");
    }

    private static void use(Schema schema, String payload) {
        String json;
        try {
            ByteBuffer bytes = ByteBuffer.wrap(payload.getBytes(StandardCharsets.ISO_8859_1));
            json = schema.decode(bytes.duplicate());
            schema.otherForms(bytes.duplicate());
            schema.typedReader().read(bytes);
        } catch (InvalidDataException refused) {
            json = payload;
        }
        try {
            byte[] encoded = schema.encode(json, null);
            schema.typedReader().read(ByteBuffer.wrap(encoded));
            schema.validate(ByteBuffer.wrap(encoded));
        } catch (InvalidDataException refused) {
            Fuzz.check(refused.getMessage() != null, "a refusal has no reason");
        }
    }
}
