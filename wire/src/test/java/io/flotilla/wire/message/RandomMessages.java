package io.flotilla.wire.message;

import io.flotilla.wire.schema.Definition;
import io.flotilla.wire.schema.Field;
import io.flotilla.wire.schema.Generator;
import io.flotilla.wire.schema.Struct;
import io.flotilla.wire.schema.Type;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Constructor;
import java.lang.reflect.RecordComponent;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Fills generated messages, driven by their definitions, with contents that depend on a seed only. */
final class RandomMessages {
    private static final int[] LETTERS =
            "abcdefghijklmnopqrstuvwxyz-._0123456789äßΩ漢😀".codePoints().toArray();
    private static final Map<String, List<Definition>> DEFINITIONS = new ConcurrentHashMap<>();
    private static final Map<String, MethodHandle> READERS = new ConcurrentHashMap<>();
    private static final Map<Class<?>, Shape> SHAPES = new ConcurrentHashMap<>();

    private final Definition definition;
    private final int version;
    private final Random random;
    private boolean ownFields = true;

    RandomMessages(Definition definition, int version, long seed) {
        this.definition = definition;
        this.version = version;
        this.random = new Random(seed);
    }

    /** Every message that Kafka has too, those of its tests included, in every version. */
    static Stream<Versioned> kafkas() {
        return Stream.of("src/main/schema/kafka", "src/test/schema/kafka")
                .flatMap(directory -> DEFINITIONS.computeIfAbsent(directory, RandomMessages::definitions).stream())
                .flatMap(RandomMessages::versions);
    }

    /** Every message in every version. */
    static Stream<Versioned> all() {
        return Stream.of("src/main/schema", "src/test/schema")
                .flatMap(directory -> DEFINITIONS.computeIfAbsent(directory, RandomMessages::definitions).stream())
                .flatMap(RandomMessages::versions);
    }

    static Stream<Versioned> versions(Definition definition) {
        return Stream.iterate(
                        definition.versions().low(),
                        v -> v <= definition.versions().high(),
                        v -> v + 1)
                .map(v -> new Versioned(definition, v.shortValue()));
    }

    record Versioned(Definition definition, short version) {
        Message random(long seed) {
            return new RandomMessages(definition, version, seed).message();
        }

        Message randomForKafka(long seed) {
            RandomMessages messages = new RandomMessages(definition, version, seed);
            messages.ownFields = false;
            return messages.message();
        }

        Message read(ByteBuf in) {
            return RandomMessages.read(definition, in, version);
        }

        @Override
        public String toString() {
            return definition.name() + " v" + version;
        }
    }

    /** A message whose fields of this version are random, and all others at their default. */
    Message message() {
        return (Message) struct(definition.root());
    }

    /** Calls the generated {@code read}. */
    static Message read(Definition definition, ByteBuf in, short version) {
        try {
            return (Message) READERS.computeIfAbsent(definition.name(), name -> reader(definition))
                    .invoke(in, version);
        } catch (RuntimeException e) {
            throw e;
        } catch (Throwable e) {
            throw new AssertionError(e);
        }
    }

    private static MethodHandle reader(Definition definition) {
        try {
            return MethodHandles.lookup()
                    .unreflect(javaClass(definition, definition.root()).getMethod("read", ByteBuf.class, short.class));
        } catch (ReflectiveOperationException e) {
            throw new AssertionError(e);
        }
    }

    /** A record of {@code struct} with the given values, and defaults for all other components. */
    static Record build(Definition definition, Struct struct, Map<String, Object> values) {
        try {
            Shape shape = SHAPES.computeIfAbsent(javaClass(definition, struct), Shape::of);
            Map<String, Object> arguments = new LinkedHashMap<>(shape.defaults());
            arguments.replaceAll(values::getOrDefault);
            return (Record) shape.constructor().newInstance(arguments.values().toArray());
        } catch (ReflectiveOperationException e) {
            throw new AssertionError(e);
        }
    }

    /** A record's constructor, and the default of each of its arguments in order. */
    private record Shape(Constructor<?> constructor, Map<String, Object> defaults) {
        static Shape of(Class<?> type) {
            try {
                Object empty = get(type.getMethod("builder").invoke(null), "build");
                RecordComponent[] components = type.getRecordComponents();
                Map<String, Object> defaults = new LinkedHashMap<>();
                for (RecordComponent component : components) {
                    defaults.put(component.getName(), component.getAccessor().invoke(empty));
                }
                Class<?>[] types =
                        Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new);
                return new Shape(type.getDeclaredConstructor(types), defaults);
            } catch (ReflectiveOperationException e) {
                throw new AssertionError(e);
            }
        }
    }

    /** The value of one component. */
    static Object get(Object message, String component) {
        try {
            return message.getClass().getMethod(component).invoke(message);
        } catch (ReflectiveOperationException e) {
            throw new AssertionError(e);
        }
    }

    private static Class<?> javaClass(Definition definition, Struct struct) throws ClassNotFoundException {
        String name = Message.class.getPackageName() + "." + definition.name();
        return Class.forName(struct == definition.root() ? name : name + "$" + struct.name());
    }

    private Object struct(Struct struct) {
        Map<String, Object> values = new LinkedHashMap<>();
        for (Field field : struct.fields()) {
            if (field.versions().contains(version) && (ownFields || !field.isOwn())) {
                values.put(field.name(), value(field));
            }
        }
        return build(definition, struct, values);
    }

    /** A random value for a field, which differs from its default more often than not. */
    Object value(Field field) {
        // Only our definition allows null metrics.
        boolean kafkaForbidsNull = !ownFields && definition.name().equals("PushTelemetryRequest");
        if (field.nullable().contains(version) && !kafkaForbidsNull && random.nextInt(4) == 0) {
            return null;
        }
        return value(field.type());
    }

    private Object value(Type type) {
        if (type instanceof Type.Array array) {
            List<Object> list = new ArrayList<>();
            for (int i = random.nextInt(4); i > 0; i--) {
                list.add(value(array.element()));
            }
            return list;
        }
        return type instanceof Type.Nested nested ? struct(nested.struct()) : scalar((Type.Scalar) type);
    }

    private Object scalar(Type.Scalar scalar) {
        return switch (scalar) {
            case BOOL -> random.nextBoolean();
            case INT8 -> (byte) random.nextInt();
            case INT16 -> (short) random.nextInt();
            case UINT16 -> random.nextInt() & 0xffff;
            case INT32 -> random.nextInt();
            case UINT32 -> random.nextLong() & 0xffff_ffffL;
            case INT64 -> random.nextLong();
            case FLOAT64 -> random.nextGaussian();
            case UUID -> new UUID(random.nextLong(), random.nextLong());
            case STRING -> string();
            case BYTES -> bytes();
            case RECORDS -> Unpooled.wrappedBuffer(bytes());
        };
    }

    private String string() {
        StringBuilder text = new StringBuilder();
        for (int i = length(); i > 0; i--) {
            text.appendCodePoint(LETTERS[random.nextInt(LETTERS.length)]);
        }
        return text.toString();
    }

    private byte[] bytes() {
        byte[] bytes = new byte[length()];
        random.nextBytes(bytes);
        return bytes;
    }

    /** Mostly short; sometimes so long that a compact length takes two bytes. */
    private int length() {
        return random.nextInt(10) == 0 ? 100 + random.nextInt(100) : random.nextInt(12);
    }

    private static List<Definition> definitions(String directory) {
        try {
            return Generator.definitions(Path.of(directory));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
