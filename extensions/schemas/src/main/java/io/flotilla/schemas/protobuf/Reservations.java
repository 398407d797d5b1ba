package io.flotilla.schemas.protobuf;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.squareup.wire.schema.internal.parser.ReservedElement;
import java.util.List;
import java.util.function.Consumer;
import kotlin.ranges.IntRange;

/** Writes the names, numbers and ranges of parsed {@code reserved} statements into descriptors. */
final class Reservations {
    private Reservations() {}

    static void add(List<ReservedElement> statements, DescriptorProto.Builder out) {
        forEach(
                statements,
                out::addReservedName,
                value -> out.addReservedRangeBuilder().setStart(first(value)).setEnd(last(value) + 1));
    }

    static void add(List<ReservedElement> statements, EnumDescriptorProto.Builder out) {
        forEach(statements, out::addReservedName, value -> {
            // Wire reads "max" as the highest field number, in an enum too.
            boolean max = value instanceof IntRange && last(value) == DescriptorRules.MAX_FIELD_NUMBER;
            out.addReservedRangeBuilder().setStart(first(value)).setEnd(max ? Integer.MAX_VALUE : last(value));
        });
    }

    private static void forEach(List<ReservedElement> statements, Consumer<String> names, Consumer<Object> numbers) {
        for (ReservedElement statement : statements) {
            for (Object value : statement.getValues()) {
                if (value instanceof String name) {
                    names.accept(Literals.bytes(name).toStringUtf8());
                } else {
                    numbers.accept(value);
                }
            }
        }
    }

    static int first(Object numberOrRange) {
        return numberOrRange instanceof IntRange range ? range.getFirst() : (Integer) numberOrRange;
    }

    static int last(Object numberOrRange) {
        return numberOrRange instanceof IntRange range ? range.getLast() : (Integer) numberOrRange;
    }
}
