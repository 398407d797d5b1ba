package io.flotilla.schemas.protobuf;

import static io.flotilla.schemas.protobuf.Protos.base;
import static io.flotilla.schemas.protobuf.Protos.parse;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import io.flotilla.schemas.model.InvalidDataException;
import io.flotilla.schemas.model.InvalidSchemaException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class ProtobufPropertiesTest {
    private static final int SEEDS = Integer.getInteger("flotilla.protobuf.seeds", 150);
    private static final List<String> TYPES = List.of(
            "int32 int64 uint32 uint64 sint32 sint64 fixed32 sfixed32 fixed64 sfixed64 float double bool string bytes E M N .p.N"
                    .split(" "));
    private static final List<String> PLACES =
            List.of("", "", "optional", "repeated", "required", "map", "oneof a", "oneof b");

    private record Field(int number, String place, String type) {
        static Field random(int number, Random random) {
            return new Field(number, pick(PLACES, random), pick(TYPES, random));
        }

        String print(boolean proto3) {
            // A required message could contain itself, and then has no value.
            boolean canRequire = !proto3 && Character.isLowerCase(type.charAt(0));
            String head = switch (place) {
                case "map" -> "map<string, " + type + ">";
                case "" -> (proto3 ? "" : "optional ") + type;
                case "required" -> (canRequire ? "required " : "optional ") + type;
                default -> place.startsWith("oneof") ? type : place + " " + type;
            };
            return head + " f_" + number + " = " + number + ";";
        }
    }

    @Test
    void aCompatibleReaderKeepsEveryFieldThatItKnows() throws Exception {
        int compatible = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed);
            boolean proto3 = random.nextBoolean();
            List<Field> fields = fields(random);
            ProtobufSchema writer = parse(text(fields, proto3));
            ProtobufSchema reader = parse(text(mutate(fields, random), proto3));
            if (reader.problemsReading(writer).isEmpty()) {
                compatible++;
                for (int i = 0; i < 5; i++) {
                    Message written =
                            value(writer.descriptor().getMessageTypes().get(0), random, 0);
                    Message read = DynamicMessage.parseFrom(
                            reader.descriptor().getMessageTypes().get(0), written.toByteString());
                    assertKept(written, read, seed);
                    ByteBuffer payload = ByteString.copyFrom(new byte[1])
                            .concat(written.toByteString())
                            .asReadOnlyByteBuffer();
                    assertThat(reader.decode(payload)).startsWith("{");
                    String json = writer.decode(payload);
                    assertThat(writer.decode(ByteBuffer.wrap(writer.encode(json, null))))
                            .as("seed %d", seed)
                            .isEqualTo(json);
                }
            }
        }
        assertThat(compatible).isBetween(SEEDS / 5, SEEDS * 4 / 5);
    }

    private static void assertKept(Message written, Message read, int seed) {
        for (FieldDescriptor field : written.getAllFields().keySet()) {
            FieldDescriptor known = read.getDescriptorForType().findFieldByNumber(field.getNumber());
            if (known != null) {
                assertThat(read.getAllFields()).as("seed %d", seed).containsKey(known);
                assertThat(read.getUnknownFields().hasField(field.getNumber()))
                        .as("seed %d", seed)
                        .isFalse();
            }
        }
    }

    @Test
    void printingIsAFixedPointAndNormalizingIgnoresOrder() throws Exception {
        for (int seed = 0; seed < SEEDS / 2; seed++) {
            Random random = new Random(seed);
            boolean proto3 = random.nextBoolean();
            List<Field> fields = fields(random);
            ProtobufSchema schema = parse(text(fields, proto3));
            Collections.shuffle(fields, random);

            assertThat(parse(schema.serialized()).text()).as("seed %d", seed).isEqualTo(schema.text());
            assertThat(parse(text(fields, proto3)).normalizedText())
                    .as("seed %d", seed)
                    .isEqualTo(schema.normalizedText());
        }
    }

    @Test
    void aDamagedSchemaIsRefusedOrPrintsStably() throws Exception {
        int accepted = 0;
        for (String name : List.of("legacy.proto", "order.proto")) {
            byte[] descriptor =
                    Base64.getDecoder().decode(parse(Protos.text(name), base()).serialized());
            for (int seed = 0; seed < SEEDS / 5; seed++) {
                Random random = new Random(seed);
                String damaged = seed % 2 == 0
                        ? new String(damage(Protos.bytes(name), random), StandardCharsets.UTF_8)
                        : Base64.getEncoder().encodeToString(damage(descriptor, random));
                ProtobufSchema schema;
                try {
                    schema = parse(damaged, base());
                } catch (InvalidSchemaException e) {
                    assertThat(e.getMessage()).isNotBlank();
                    continue;
                }
                accepted++;
                assertThat(parse(schema.text(), base()).text())
                        .as("%s, seed %d", name, seed)
                        .isEqualTo(schema.text());
            }
        }
        assertThat(accepted).isPositive();
    }

    @Test
    void aDamagedPayloadThatPassesValidationParses() throws Exception {
        int valid = 0;
        for (int seed = 0; seed < SEEDS / 10; seed++) {
            Random random = new Random(seed);
            ProtobufSchema schema = parse(text(fields(random), random.nextBoolean()));
            Descriptor type = schema.descriptor().getMessageTypes().get(0);
            for (int i = 0; i < 50; i++) {
                ByteString message =
                        ByteString.copyFrom(damage(value(type, random, 0).toByteArray(), random));
                try {
                    schema.validate(
                            ByteString.copyFrom(new byte[1]).concat(message).asReadOnlyByteBuffer());
                } catch (InvalidDataException e) {
                    continue;
                }
                valid++;
                assertThat(DynamicMessage.newBuilder(type).mergeFrom(message).isInitialized())
                        .as("seed %d", seed)
                        .isTrue();
            }
        }
        assertThat(valid).isPositive();
    }

    private static byte[] damage(byte[] original, Random random) {
        byte[] bytes = original.clone();
        if (bytes.length > 0) {
            bytes[random.nextInt(bytes.length)] =
                    random.nextBoolean() ? bytes[random.nextInt(bytes.length)] : (byte) random.nextInt(20);
        }
        return bytes;
    }

    private static List<Field> fields(Random random) {
        List<Field> fields = new ArrayList<>();
        for (int number = 1; number <= 6; number++) {
            fields.add(Field.random(number, random));
        }
        return fields;
    }

    private static List<Field> mutate(List<Field> original, Random random) {
        List<Field> fields = new ArrayList<>(original);
        for (int change = random.nextInt(2); change < 2; change++) {
            Field field = fields.remove(random.nextInt(fields.size()));
            switch (random.nextInt(5)) {
                case 0 -> fields.add(new Field(field.number(), field.place(), pick(TYPES, random)));
                case 1, 2 -> fields.add(new Field(field.number(), pick(PLACES, random), field.type()));
                case 3 -> fields.addAll(List.of(field, Field.random(10 + change, random)));
                default -> {}
            }
        }
        return fields;
    }

    private static String text(List<Field> fields, boolean proto3) {
        StringBuilder body = new StringBuilder();
        fields.stream().collect(Collectors.groupingBy(Field::place)).forEach((place, members) -> {
            String printed = members.stream().map(field -> field.print(proto3)).collect(Collectors.joining(" "));
            body.append(place.startsWith("oneof") ? place + " { " + printed + " }" : printed);
        });
        return (proto3 ? Protos.PROTO3 : "") + "package p; message M { " + body + " message N { optional M m = 1; } }"
                + " message N { optional string s = 1; } enum E { ZERO = 0; ONE = 1; }";
    }

    /** Uses no default values, which a reader without presence would not report. */
    private static Message value(Descriptor type, Random random, int depth) {
        DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
        for (FieldDescriptor field : type.getFields()) {
            boolean tooDeep = depth > 2 && field.getJavaType() == FieldDescriptor.JavaType.MESSAGE;
            if (field.isRequired() || type.getOptions().getMapEntry() || (!tooDeep && random.nextInt(4) > 0)) {
                Object value = switch (field.getJavaType()) {
                    case INT -> 1;
                    case LONG -> 1L;
                    case FLOAT -> 1.5f;
                    case DOUBLE -> 2.5;
                    case BOOLEAN -> true;
                    case STRING -> "é" + random.nextInt(10);
                    case BYTE_STRING -> ByteString.copyFromUtf8("b");
                    case ENUM -> field.getEnumType().findValueByNumber(1);
                    case MESSAGE -> value(field.getMessageType(), random, depth + 1);
                };
                message.setField(field, field.isRepeated() ? List.of(value) : value);
            }
        }
        return message.build();
    }

    private static String pick(List<String> choices, Random random) {
        return choices.get(random.nextInt(choices.size()));
    }
}
