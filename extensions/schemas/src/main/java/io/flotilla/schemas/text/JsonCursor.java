package io.flotilla.schemas.text;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.io.SerializedString;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.flotilla.schemas.model.InvalidDataException;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Walks one JSON value without building its tree, within the limits of {@link JsonText}. The caller consumes each value exactly once:
 * with {@link #tree}, or by visiting all its keys or items. Not thread-safe.
 */
public final class JsonCursor {
    /** Consumes the value at a cursor. */
    public interface Reader<T> {
        T read(JsonCursor cursor) throws InvalidDataException;
    }

    private final JsonParser parser;
    private final int maxDepth;
    private JsonNode lastTree = MissingNode.getInstance();

    private JsonCursor(JsonParser parser, int maxDepth) {
        this.parser = parser;
        this.maxDepth = maxDepth;
    }

    /** Reads a text that must be exactly one value. */
    public static <T> T read(String text, int maxDepth, Reader<T> reader) throws InvalidDataException {
        try (JsonParser parser = JsonText.DATA.createParser(JsonText.withoutByteOrderMark(text))) {
            JsonText.start(parser);
            T value = reader.read(new JsonCursor(parser, maxDepth));
            JsonText.end(parser);
            return value;
        } catch (IOException e) {
            throw invalid(e);
        }
    }

    /** Whether the current value starts with this token. */
    public boolean isAt(JsonToken token) {
        return parser.hasToken(token);
    }

    /** Consumes the current value. */
    public JsonNode tree() throws InvalidDataException {
        try {
            lastTree = JsonText.value(parser, maxDepth, true);
            return lastTree;
        } catch (IOException e) {
            throw invalid(e);
        }
    }

    /** What {@link #tree} returned last. */
    public JsonNode lastTree() {
        return lastTree;
    }

    /** Moves to an array's next item; false at the array's end. */
    public boolean nextItem() throws InvalidDataException {
        try {
            JsonText.checkDepth(parser, maxDepth);
            return parser.nextToken() != JsonToken.END_ARRAY;
        } catch (IOException e) {
            throw invalid(e);
        }
    }

    /**
     * Moves to an object's next value, and returns its key; null at the object's end. The caller must refuse a {@link #duplicate}.
     *
     * @param likely a guess, which saves building the key if it is right
     */
    public @Nullable String nextKey(@Nullable SerializedString likely) throws InvalidDataException {
        try {
            JsonText.checkDepth(parser, maxDepth);
            if (likely == null) {
                parser.nextToken();
            } else {
                parser.nextFieldName(likely);
            }
            if (isAt(JsonToken.END_OBJECT)) {
                return null;
            }
            String key = parser.currentName();
            parser.nextToken();
            return key;
        } catch (IOException e) {
            throw invalid(e);
        }
    }

    /** Returns the error for a key that its object already had. */
    public InvalidDataException duplicate(String key) {
        return invalid(JsonText.duplicate(parser, key));
    }

    private static InvalidDataException invalid(IOException e) {
        return new InvalidDataException("Cannot read the value as JSON" + JsonText.describe(e));
    }
}
