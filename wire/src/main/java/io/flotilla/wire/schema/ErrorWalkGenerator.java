package io.flotilla.wire.schema;

import io.flotilla.wire.schema.Type.Scalar;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Writes the {@code forEachError} method of a response's struct, if the struct or one below it has an error code. */
@NullMarked
final class ErrorWalkGenerator {
    private ErrorWalkGenerator() {}

    static void generate(Struct struct, boolean top, JavaText java) {
        if (!hasErrors(struct)) {
            return;
        }
        if (top) {
            java.line("@Override");
        }
        java.line("%svoid forEachError(java.util.function.IntConsumer action) {", top ? "public " : "");
        for (Field field : struct.fields()) {
            String value = field.reference();
            if (isErrorCode(field)) {
                java.when(value + " != 0", () -> java.line("action.accept(%s);", value));
            } else if (hasErrors(structOf(field.type()))) {
                java.when(value + " != null", () -> descend(field, java));
            }
        }
        java.line("}").line("");
    }

    private static void descend(Field field, JavaText java) {
        if (field.type() instanceof Type.Array) {
            // By index: an iterator would be an allocation in every response.
            java.line("for (int i = 0; i < %s.size(); i++) {", field.reference());
            java.line("%s.get(i).forEachError(action);", field.reference()).line("}");
        } else {
            java.line("%s.forEachError(action);", field.reference());
        }
    }

    private static boolean hasErrors(@Nullable Struct struct) {
        return struct != null
                && struct.fields().stream().anyMatch(field -> isErrorCode(field) || hasErrors(structOf(field.type())));
    }

    private static boolean isErrorCode(Field field) {
        return field.type() == Scalar.INT16
                && field.name().toLowerCase(Locale.ROOT).endsWith("errorcode");
    }

    private static @Nullable Struct structOf(Type type) {
        Type element = type instanceof Type.Array array ? array.element() : type;
        return element instanceof Type.Nested nested ? nested.struct() : null;
    }
}
