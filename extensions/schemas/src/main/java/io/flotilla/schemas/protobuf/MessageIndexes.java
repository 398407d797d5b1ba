package io.flotilla.schemas.protobuf;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.flotilla.schemas.model.InvalidDataException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The start of a payload: a count, then the message's index at each level of nesting, all zig-zag varints. A lone 0 stands for [0]. */
final class MessageIndexes {
    private MessageIndexes() {}

    /**
     * Returns the one or two messages that the indexes can mean. A map field declares a hidden nested message, which some clients count and
     * others do not. The reading that counts it comes first.
     */
    static List<Descriptor> read(CodedInputStream in, FileDescriptor file) throws InvalidDataException {
        try {
            int count = in.readSInt32();
            if (count < 0) {
                throw new InvalidDataException(
                        "the payload does not start with message indexes: their count is " + count);
            }
            int outer = count == 0 ? 0 : in.readSInt32();
            Descriptor message = select(file.getMessageTypes(), outer);
            if (message == null) {
                throw new InvalidDataException("the payload has message index " + outer + ", but the schema declares "
                        + file.getMessageTypes().size() + " messages");
            }
            return count <= 1 ? List.of(message) : readNested(in, message, count - 1);
        } catch (IOException e) {
            throw new InvalidDataException("the payload's message indexes are missing or malformed");
        }
    }

    private static List<Descriptor> readNested(CodedInputStream in, Descriptor outer, int levels)
            throws IOException, InvalidDataException {
        Descriptor withMaps = outer;
        Descriptor withoutMaps = outer;
        for (int level = 0; level < levels; level++) {
            int index = in.readSInt32();
            withMaps = withMaps == null ? null : select(withMaps.getNestedTypes(), index);
            withoutMaps = withoutMaps == null ? null : select(declaredIn(withoutMaps), index);
            if (withMaps == null && withoutMaps == null) {
                throw new InvalidDataException("the payload has message index " + index + ", but " + outer.getFullName()
                        + " declares no such nested message");
            }
        }
        return Stream.of(withMaps, withoutMaps)
                .filter(Objects::nonNull)
                .distinct()
                .toList();
    }

    /** Returns the nested messages that are not a map's entry. */
    static List<Descriptor> declaredIn(Descriptor parent) {
        return parent.getNestedTypes().stream()
                .filter(nested -> !nested.getOptions().getMapEntry())
                .toList();
    }

    private static @Nullable Descriptor select(List<Descriptor> messages, int index) {
        return index < 0
                        || index >= messages.size()
                        || messages.get(index).getOptions().getMapEntry()
                ? null
                : messages.get(index);
    }

    static void write(Descriptor message, CodedOutputStream out) throws IOException {
        Deque<Integer> indexes = new ArrayDeque<>();
        for (Descriptor level = message; level != null; level = level.getContainingType()) {
            indexes.addFirst(level.getIndex());
        }
        if (indexes.size() == 1 && message.getIndex() == 0) {
            indexes.clear();
        }
        out.writeSInt32NoTag(indexes.size());
        for (int index : indexes) {
            out.writeSInt32NoTag(index);
        }
    }
}
