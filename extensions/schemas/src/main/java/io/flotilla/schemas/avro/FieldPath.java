package io.flotilla.schemas.avro;

import io.flotilla.schemas.model.InvalidDataException;
import io.flotilla.schemas.text.JsonText;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Where in a value a decoder or an encoder is, such as {@code items[2].price}. It also limits the depth. */
final class FieldPath {
    private final int maxDepth;
    /** Null where the step is an index. */
    private @Nullable String[] names = new String[8];

    private long[] indexes = new long[8];
    private int depth;

    FieldPath(int maxDepth) {
        this.maxDepth = maxDepth;
    }

    void enter(@Nullable String name, long index) throws InvalidDataException {
        if (depth == maxDepth) {
            throw mistake("the value is nested too deeply; the depth limit is " + maxDepth);
        }
        if (depth == names.length) {
            names = Arrays.copyOf(names, 2 * depth);
            indexes = Arrays.copyOf(indexes, 2 * depth);
        }
        names[depth] = name;
        indexes[depth++] = index;
    }

    void leave() {
        depth--;
    }

    int depth() {
        return depth;
    }

    void returnTo(int earlierDepth) {
        depth = earlierDepth;
    }

    InvalidDataException mistake(String reason) {
        StringBuilder path = new StringBuilder();
        for (int i = 0; i < depth; i++) {
            String name = names[i];
            path.append(name == null ? "[" + indexes[i] + "]" : (i == 0 ? "" : ".") + JsonText.excerpt(name));
        }
        return new InvalidDataException(
                depth == 0 ? reason : "field " + JsonText.excerpt(path.toString()) + ": " + reason);
    }
}
