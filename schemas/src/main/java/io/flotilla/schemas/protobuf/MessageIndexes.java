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

/** The start of a payload: a count, then the message's index at each level of nesting, all zig-zag varints. A lone 0 stands for [0]. */
final class MessageIndexes {
    private MessageIndexes() {}

    static Descriptor read(CodedInputStream in, FileDescriptor file) throws InvalidDataException {
        try {
            int count = in.readSInt32();
            if (count < 0) {
                throw new InvalidDataException(
                        "the payload does not start with message indexes: their count is " + count);
            }
            Descriptor message = select(file.getMessageTypes(), count == 0 ? 0 : in.readSInt32(), "the schema");
            for (int i = 1; i < count; i++) {
                message = select(message.getNestedTypes(), in.readSInt32(), message.getFullName());
            }
            return message;
        } catch (IOException e) {
            throw new InvalidDataException("the payload's message indexes are missing or malformed");
        }
    }

    private static Descriptor select(List<Descriptor> messages, int index, String parent) throws InvalidDataException {
        if (index < 0 || index >= messages.size()) {
            throw new InvalidDataException("the payload has message index " + index + ", but " + parent + " declares "
                    + messages.size() + " messages");
        }
        return messages.get(index);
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
