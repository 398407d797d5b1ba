package io.flotilla.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.schemas.model.InvalidDataException;
import io.flotilla.schemas.model.InvalidSchemaException;
import io.flotilla.schemas.model.SchemaLimits;
import io.flotilla.schemas.model.SchemaSource;
import io.flotilla.schemas.model.SchemaType;
import io.flotilla.schemas.protobuf.ProtobufSchema;
import java.util.Base64;
import java.util.List;

/** Any text or descriptor is refused, or is the same schema again after printing and after serializing. Its template is encoded or refused. */
public final class ProtobufSchemaFuzzer {
    static final String PROTO2 = """
            package p; import "confluent/meta.proto"; import "google/protobuf/any.proto"; import "google/protobuf/struct.proto";
            message M {
              optional double a = 1 [default = 1e+3, (confluent.field_meta) = { doc: "\\x41" tags: ["t"] }, (other).b = 1];
              map<string, M> b = 2;
              oneof o { E c = 3; group G = 4 { required bytes d = 1; } }
              repeated sint32 e = 5 [packed = true];
              optional google.protobuf.Any f = 6;
              optional google.protobuf.Value h = 7;
              reserved 8 to 9; extensions 100 to max;
            }
            enum E { A = 0; } extend M { optional int32 x = 100; } service S { rpc R (M) returns (stream M); }
            """;

    private ProtobufSchemaFuzzer() {}

    public static List<byte[]> seeds() throws InvalidSchemaException {
        String proto3 = "syntax = 'proto3'; message M { optional string a = 1; message N { repeated M m = 1; } }";
        String edition =
                "edition = '2024'; import option 'google/protobuf/go_features.proto'; option features.(pb.go).api_level = API_OPEN;"
                        + " export message M { reserved a, b; M m = 1 [features.message_encoding = DELIMITED]; }";
        return List.of(
                edition.getBytes(UTF_8),
                Base64.getDecoder().decode(parse(edition).serialized()),
                PROTO2.getBytes(UTF_8),
                proto3.getBytes(UTF_8),
                Base64.getDecoder().decode(parse(PROTO2).serialized()),
                Base64.getDecoder().decode(parse(proto3).serialized()));
    }

    public static void fuzzerTestOneInput(byte[] input) throws InvalidSchemaException {
        check(new String(input, UTF_8));
        check(Base64.getEncoder().encodeToString(input));
    }

    private static void check(String text) throws InvalidSchemaException {
        ProtobufSchema schema;
        try {
            schema = parse(text);
        } catch (InvalidSchemaException e) {
            return;
        }
        Fuzz.check(parse(schema.text()).text().equals(schema.text()), "printing is not stable");
        Fuzz.check(parse(schema.serialized()).text().equals(schema.text()), "the descriptor is another schema");
        Fuzz.check(parse(schema.normalizedText()).problemsReading(schema).isEmpty(), "normalizing changed the schema");
        try {
            schema.encode(String.valueOf(schema.template(null)), null);
        } catch (InvalidDataException refused) {
            Fuzz.check(refused.getMessage() != null, "a refusal has no reason");
        }
    }

    static ProtobufSchema parse(String text) throws InvalidSchemaException {
        return ProtobufSchema.parse(new SchemaSource(SchemaType.PROTOBUF, text), SchemaLimits.DEFAULT, true);
    }
}
