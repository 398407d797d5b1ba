package io.flotilla.schemas.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import io.flotilla.schemas.model.InvalidDataException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Checks one message's bytes without building it. Unlike Protobuf's parser, it names the field of a mistake, and refuses a known field with
 * the wrong wire type. Unknown fields pass, since applications forward them.
 */
final class PayloadCheck {
    /** Roughly a quarter of the bytes that a parsed message and a parsed number take. */
    private static final int MESSAGE_WEIGHT = 64;

    private static final int VALUE_WEIGHT = 8;

    private final PayloadTypes types;
    private final int maxDepth;
    private final List<FieldDescriptor> path = new ArrayList<>();
    private long weight;
    private boolean asDeclared = true;

    /**
     * What a valid message holds.
     *
     * @param weight a measure of the memory that parsing would take
     * @param asDeclared false if it has an unknown field, an extension, a number outside a closed enum, or a string that is not UTF-8
     */
    record Result(long weight, boolean asDeclared) {}

    private PayloadCheck(PayloadTypes types, int maxDepth) {
        this.types = types;
        this.maxDepth = maxDepth;
    }

    /** Reads to the end. */
    static Result check(CodedInputStream in, Descriptor type, PayloadTypes types, int maxDepth)
            throws InvalidDataException {
        PayloadCheck check = new PayloadCheck(types, maxDepth);
        in.setRecursionLimit(maxDepth);
        try {
            check.message(in, type, 0);
            return new Result(check.weight, check.asDeclared);
        } catch (IOException e) {
            String where = check.path.isEmpty()
                    ? "message " + type.getFullName()
                    : check.path.stream().map(FieldDescriptor::getName).collect(Collectors.joining(".", "field ", ""));
            String reason = Mistake.reason(e);
            throw new InvalidDataException(Mistake.shorten(where) + ": "
                    + (reason.contains("ended unexpectedly") ? "the data ends inside a value" : reason));
        }
    }

    private void message(CodedInputStream in, Descriptor type, int endTag) throws IOException {
        if (path.size() >= maxDepth) {
            throw new InvalidProtocolBufferException("the value is nested deeper than " + maxDepth + " levels");
        }
        weight += MESSAGE_WEIGHT + type.toProto().getFieldCount() / 4;
        List<FieldDescriptor> needed = types.requiredFields(type);
        Set<FieldDescriptor> missing = needed.isEmpty() ? Set.of() : new HashSet<>(needed);
        boolean isAny = PayloadTypes.isAny(type);
        String anyUrl = "";
        ByteString anyValue = ByteString.EMPTY;
        for (int tag = in.readTag(); tag != endTag; tag = in.readTag()) {
            if (tag == 0 || WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_END_GROUP) {
                throw new InvalidProtocolBufferException("a group's start and end do not match");
            }
            FieldDescriptor field = types.field(type, WireFormat.getTagFieldNumber(tag));
            asDeclared &= field != null && !field.isExtension();
            if (field == null) {
                skipUnknown(in, tag);
            } else if (isAny && tag == tag(1, WireFormat.WIRETYPE_LENGTH_DELIMITED)) {
                anyUrl = in.readStringRequireUtf8();
            } else if (isAny && tag == tag(2, WireFormat.WIRETYPE_LENGTH_DELIMITED)) {
                anyValue = in.readBytes();
            } else {
                path.add(field);
                field(in, field, tag);
                path.removeLast();
                if (field.isRequired() && !field.isExtension()) {
                    missing.remove(field);
                }
            }
        }
        if (!missing.isEmpty()) {
            path.add(needed.stream().filter(missing::contains).findFirst().orElseThrow());
            throw new InvalidProtocolBufferException("the field is required, but missing");
        }
        if (!anyUrl.isEmpty()) {
            any(type, anyUrl, anyValue);
        }
    }

    private void any(Descriptor any, String url, ByteString value) throws IOException {
        Descriptor type = types.byUrl(url);
        // Each level of Any keeps a copy of its content.
        weight += value.size() / 4;
        if (type != null) {
            path.add(any.getFields().getLast());
            CodedInputStream in = value.newCodedInput();
            in.enableAliasing(true);
            message(in, type, 0);
            path.removeLast();
        }
    }

    private void skipUnknown(CodedInputStream in, int tag) throws IOException {
        int start = in.getTotalBytesRead();
        in.skipField(tag);
        boolean group = WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_START_GROUP;
        weight += MESSAGE_WEIGHT * (group ? in.getTotalBytesRead() - start : 1L);
    }

    private void field(CodedInputStream in, FieldDescriptor field, int tag) throws IOException {
        int found = WireFormat.getTagWireType(tag);
        int expected = field.getLiteType().getWireType();
        if (found == WireFormat.WIRETYPE_LENGTH_DELIMITED && field.isPackable()) {
            int outer = in.pushLimit(in.readRawVarint32());
            while (in.getBytesUntilLimit() > 0) {
                scalar(in, field, tag(field.getNumber(), expected));
            }
            in.popLimit(outer);
        } else if (found != expected) {
            throw new InvalidProtocolBufferException(
                    "the data has wire type " + found + ", but the field's type needs " + expected);
        } else if (field.getType() == FieldDescriptor.Type.GROUP) {
            message(in, field.getMessageType(), tag(field.getNumber(), WireFormat.WIRETYPE_END_GROUP));
        } else if (field.getType() == FieldDescriptor.Type.MESSAGE) {
            int outer = in.pushLimit(in.readRawVarint32());
            message(in, field.getMessageType(), 0);
            if (in.getBytesUntilLimit() != 0) {
                throw new InvalidProtocolBufferException("the data ends inside a value");
            }
            in.popLimit(outer);
        } else {
            scalar(in, field, tag);
        }
    }

    private void scalar(CodedInputStream in, FieldDescriptor field, int tag) throws IOException {
        weight += VALUE_WEIGHT;
        if (field.needsUtf8Check()) {
            in.readStringRequireUtf8();
        } else if (field.getType() == FieldDescriptor.Type.STRING) {
            asDeclared &= in.readBytes().isValidUtf8();
        } else if (field.getType() == FieldDescriptor.Type.ENUM && field.legacyEnumFieldTreatedAsClosed()) {
            asDeclared &= field.getEnumType().findValueByNumber(in.readEnum()) != null;
        } else {
            in.skipField(tag);
        }
    }

    private static int tag(int number, int wireType) {
        return number << 3 | wireType;
    }
}
