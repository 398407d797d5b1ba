package io.flotilla.schemas.protobuf;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.BiFunction;

/** The rules of protoc that protobuf-java does not check, as far as they matter to data or to printing. */
final class DescriptorRules {
    static final int MAX_FIELD_NUMBER = (1 << 29) - 1;

    private final boolean proto3;
    private final boolean strict;
    private final BiFunction<String, String, Mistake> mistake;

    private DescriptorRules(boolean proto3, boolean strict, BiFunction<String, String, Mistake> mistake) {
        this.proto3 = proto3;
        this.strict = strict;
        this.mistake = mistake;
    }

    /** Bounds the full names before linking builds them. */
    static void checkNames(FileDescriptorProto file) {
        String scope = Names.join("", file.getPackage());
        file.getMessageTypeList().forEach(message -> checkNames(message, scope));
        file.getEnumTypeList().forEach(type -> Names.join(scope, type.getName()));
        file.getServiceList().forEach(service -> Names.join(scope, service.getName()));
    }

    private static void checkNames(DescriptorProto message, String outer) {
        String scope = Names.join(outer, message.getName());
        message.getNestedTypeList().forEach(nested -> checkNames(nested, scope));
        message.getEnumTypeList().forEach(type -> Names.join(scope, type.getName()));
    }

    /** Throws what {@code mistake} makes of an element's full name and the reason. */
    static void check(FileDescriptor file, boolean strict, BiFunction<String, String, Mistake> mistake) {
        DescriptorRules rules = new DescriptorRules(file.toProto().getSyntax().equals("proto3"), strict, mistake);
        file.getMessageTypes().forEach(rules::message);
        file.getEnumTypes().forEach(rules::enumeration);
        file.getExtensions().forEach(rules::field);
    }

    private void message(Descriptor message) {
        DescriptorProto proto = message.toProto();
        proto.getReservedRangeList().forEach(range -> range(message, range.getStart(), range.getEnd()));
        proto.getExtensionRangeList().forEach(range -> range(message, range.getStart(), range.getEnd()));
        NumberRanges reserved = NumberRanges.reserved(proto).merged();
        Set<String> reservedNames = new HashSet<>(proto.getReservedNameList());
        for (FieldDescriptor field : message.getFields()) {
            field(field);
            expect(!reserved.contains(field.getNumber()), field, "the number is reserved");
            expect(!reservedNames.contains(field.getName()), field, "the name is reserved");
            expect(!message.isExtensionNumber(field.getNumber()), field, "the number is in a range for extensions");
        }
        message.getOneofs().forEach(oneof -> require(oneof.getFieldCount() > 0, oneof, "a oneof needs a field"));
        if (message.getOptions().getMapEntry()) {
            mapEntry(message);
        }
        message.getNestedTypes().forEach(this::message);
        message.getEnumTypes().forEach(this::enumeration);
        message.getExtensions().forEach(this::field);
    }

    private void range(Descriptor message, int start, int end) {
        require(start > 0 && start < end, message, "a range of field numbers must ascend from 1 or more");
    }

    private void mapEntry(Descriptor entry) {
        List<FieldDescriptor> fields = entry.getFields();
        require(
                fields.size() == 2 && isEntryField(fields.get(0), "key", 1) && isEntryField(fields.get(1), "value", 2),
                entry,
                "a map entry has just the fields key = 1 and value = 2");
        boolean validKey = switch (fields.get(0).getJavaType()) {
            case INT, LONG, BOOLEAN, STRING -> true;
            default -> false;
        };
        require(validKey, entry, "a map's key must be an integer, a bool or a string");
    }

    private static boolean isEntryField(FieldDescriptor field, String name, int number) {
        return field.getName().equals(name)
                && field.getNumber() == number
                && !field.isRepeated()
                && !field.isRequired();
    }

    private void field(FieldDescriptor field) {
        int number = field.getNumber();
        require(number <= MAX_FIELD_NUMBER, field, "field numbers go from 1 to " + MAX_FIELD_NUMBER);
        expect(number < 19_000 || number > 19_999, field, "Protobuf keeps the numbers 19000 to 19999 for itself");
        expect(!proto3 || !field.hasDefaultValue(), field, "proto3 has no default values");
        if (Editions.declaresGroup(field)) {
            Descriptor type = field.getMessageType();
            require(!proto3, field, "proto3 has no groups; use a message");
            require(!Editions.usedBy(field.getFile()), field, "editions have no groups; use features.message_encoding");
            require(
                    !field.isExtension()
                            && field.getContainingType().equals(type.getContainingType())
                            && type.getName().toLowerCase(Locale.ROOT).equals(field.getName()),
                    field,
                    "a group must be declared with its field, inside a message");
        }
    }

    private void enumeration(EnumDescriptor type) {
        expect(
                type.isClosed() || type.getValues().get(0).getNumber() == 0,
                type,
                "the first value of " + (proto3 ? "a proto3" : "an open") + " enum must be 0");
        NumberRanges reserved = NumberRanges.reserved(type.toProto()).merged();
        Set<String> reservedNames = new HashSet<>(type.toProto().getReservedNameList());
        Set<Integer> numbers = new HashSet<>();
        for (EnumValueDescriptor value : type.getValues()) {
            expect(!reserved.contains(value.getNumber()), value, "the number is reserved");
            expect(!reservedNames.contains(value.getName()), value, "the name is reserved");
            expect(
                    numbers.add(value.getNumber()) || type.getOptions().getAllowAlias(),
                    value,
                    "the number is used twice; for an alias, add option allow_alias = true");
        }
    }

    /** A rule that a stored schema may break: data still decodes, and other registries may have accepted it. */
    private void expect(boolean holds, GenericDescriptor element, String reason) {
        require(holds || !strict, element, reason);
    }

    private void require(boolean holds, GenericDescriptor element, String reason) {
        if (!holds) {
            throw mistake.apply(element.getFullName(), reason);
        }
    }
}
