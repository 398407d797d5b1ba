package io.flotilla.schemas.protobuf;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.Edition;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumValueDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Label;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.MethodDescriptorProto;
import com.google.protobuf.DescriptorProtos.OneofDescriptorProto;
import com.google.protobuf.DescriptorProtos.ServiceDescriptorProto;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.squareup.wire.Syntax;
import com.squareup.wire.schema.Field;
import com.squareup.wire.schema.Location;
import com.squareup.wire.schema.internal.parser.EnumConstantElement;
import com.squareup.wire.schema.internal.parser.EnumElement;
import com.squareup.wire.schema.internal.parser.ExtendElement;
import com.squareup.wire.schema.internal.parser.ExtensionsElement;
import com.squareup.wire.schema.internal.parser.FieldElement;
import com.squareup.wire.schema.internal.parser.GroupElement;
import com.squareup.wire.schema.internal.parser.MessageElement;
import com.squareup.wire.schema.internal.parser.OneOfElement;
import com.squareup.wire.schema.internal.parser.OptionElement;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.RpcElement;
import com.squareup.wire.schema.internal.parser.ServiceElement;
import com.squareup.wire.schema.internal.parser.TypeElement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Turns parsed text into the descriptor that protoc would write. It runs twice: the draft has no options and keeps type names as written;
 * once that is linked, its symbols resolve both, for a file may use options that it defines itself.
 */
final class DescriptorBuilder {
    static final Map<String, FieldDescriptorProto.Type> SCALARS = Arrays.stream(FieldDescriptorProto.Type.values())
            .filter(type -> type != FieldDescriptorProto.Type.TYPE_GROUP
                    && type != FieldDescriptorProto.Type.TYPE_MESSAGE
                    && type != FieldDescriptorProto.Type.TYPE_ENUM)
            .collect(Collectors.toUnmodifiableMap(
                    type -> type.name().substring("TYPE_".length()).toLowerCase(Locale.ROOT), type -> type));

    private record Member(Location location, Runnable add) {}

    private final ProtoFileElement file;
    private final @Nullable Edition edition;
    private final List<String> optionImports;
    private final int maxDepth;
    private final Map<String, Location> locations = new HashMap<>();
    /** Null while building the draft. */
    private @Nullable Symbols symbols;

    DescriptorBuilder(ProtoText.Parsed parsed, int maxDepth) {
        this.file = parsed.file();
        this.edition = parsed.edition();
        this.optionImports = parsed.optionImports();
        this.maxDepth = maxDepth;
    }

    /** Where the text declares the element of that full name. */
    @Nullable
    Location location(String fullName) {
        return locations.get(fullName);
    }

    FileDescriptorProto build(String name, @Nullable Symbols ofDraft) {
        symbols = ofDraft;
        FileDescriptorProto.Builder out = FileDescriptorProto.newBuilder().setName(name);
        String scope = Objects.requireNonNullElse(file.getPackageName(), "");
        if (!scope.isEmpty()) {
            out.setPackage(scope);
        }
        if (edition != null) {
            out.setSyntax(Editions.SYNTAX).setEdition(edition);
            optionImports.forEach(path -> out.addOptionDependency(utf8(path)));
        } else if (file.getSyntax() == Syntax.PROTO_3) {
            out.setSyntax("proto3");
        }
        file.getImports().forEach(path -> out.addDependency(utf8(path)));
        file.getPublicImports()
                .forEach(path ->
                        out.addPublicDependency(out.getDependencyCount()).addDependency(utf8(path)));
        file.getWeakImports()
                .forEach(path -> out.addWeakDependency(out.getDependencyCount()).addDependency(utf8(path)));
        for (TypeElement type : file.getTypes()) {
            if (type instanceof MessageElement message) {
                out.addMessageType(message(message, scope));
            } else {
                out.addEnumType(enumeration((EnumElement) type, scope));
            }
        }
        file.getExtendDeclarations().forEach(extend -> out.addAllExtension(extensions(extend, scope)));
        file.getServices().forEach(service -> out.addService(service(service, scope)));
        options(file.getOptions(), scope, null, out::getOptionsBuilder);
        return out.build();
    }

    private DescriptorProto message(MessageElement message, String outer) {
        String scope = declare(outer, message.getName(), message.getLocation());
        DescriptorProto.Builder out = DescriptorProto.newBuilder().setName(message.getName());
        ProtoText.visibility(message).ifPresent(out::setVisibility);
        // Wire sorts members by kind, but message indexes count maps, groups and messages in the order of the text.
        List<Member> members = new ArrayList<>();
        addFields(message.getFields(), message.getGroups(), -1, scope, out, members);
        for (OneOfElement oneof : message.getOneOfs()) {
            declare(scope, oneof.getName(), oneof.getLocation());
            addFields(oneof.getFields(), oneof.getGroups(), out.getOneofDeclCount(), scope, out, members);
            OneofDescriptorProto.Builder declared =
                    OneofDescriptorProto.newBuilder().setName(oneof.getName());
            options(oneof.getOptions(), scope, oneof.getLocation(), declared::getOptionsBuilder);
            out.addOneofDecl(declared);
        }
        for (TypeElement type : message.getNestedTypes()) {
            if (type instanceof MessageElement nested) {
                members.add(new Member(nested.getLocation(), () -> out.addNestedType(message(nested, scope))));
            } else {
                out.addEnumType(enumeration((EnumElement) type, scope));
            }
        }
        members.sort(
                Comparator.comparingInt((Member member) -> member.location().getLine())
                        .thenComparingInt(member -> member.location().getColumn()));
        members.forEach(member -> member.add().run());
        addSyntheticOneofs(out);
        addRanges(message, outer, out);
        message.getExtendDeclarations().forEach(extend -> out.addAllExtension(extensions(extend, scope)));
        options(message.getOptions(), outer, message.getLocation(), out::getOptionsBuilder);
        return out.build();
    }

    private void addFields(
            List<FieldElement> fields,
            List<GroupElement> groups,
            int oneof,
            String scope,
            DescriptorProto.Builder out,
            List<Member> members) {
        for (FieldElement field : fields) {
            members.add(new Member(
                    field.getLocation(), () -> out.addField(inOneof(fieldOrMap(field, scope, out, oneof), oneof))));
        }
        for (GroupElement group : groups) {
            members.add(new Member(group.getLocation(), () -> out.addField(inOneof(group(group, scope, out), oneof))));
        }
    }

    private static FieldDescriptorProto.Builder inOneof(FieldDescriptorProto.Builder field, int oneof) {
        return oneof < 0 ? field : field.setOneofIndex(oneof);
    }

    private static void addSyntheticOneofs(DescriptorProto.Builder out) {
        Set<String> taken = new HashSet<>();
        out.getFieldList().forEach(field -> taken.add(field.getName()));
        out.getOneofDeclList().forEach(oneof -> taken.add(oneof.getName()));
        for (int i = 0; i < out.getFieldCount(); i++) {
            FieldDescriptorProto field = out.getField(i);
            if (field.getProto3Optional()) {
                String name = field.getName().startsWith("_") ? field.getName() : "_" + field.getName();
                while (!taken.add(name)) {
                    name = "X" + name;
                }
                out.setField(i, field.toBuilder().setOneofIndex(out.getOneofDeclCount()));
                out.addOneofDecl(OneofDescriptorProto.newBuilder().setName(name));
            }
        }
    }

    private void addRanges(MessageElement message, String outer, DescriptorProto.Builder out) {
        Reservations.add(message.getReserveds(), out);
        for (ExtensionsElement extensions : message.getExtensions()) {
            DescriptorProto.ExtensionRange.Builder range = DescriptorProto.ExtensionRange.newBuilder();
            options(extensions.getOptions(), outer, extensions.getLocation(), range::getOptionsBuilder);
            extensions
                    .getValues()
                    .forEach(value -> out.addExtensionRange(
                            range.setStart(Reservations.first(value)).setEnd(Reservations.last(value) + 1)));
        }
    }

    private FieldDescriptorProto.Builder fieldOrMap(
            FieldElement field, String scope, DescriptorProto.Builder parent, int oneof) {
        String type = field.getType();
        if (!type.startsWith("map<")) {
            return field(field, type, scope);
        }
        if (oneof >= 0 || type.lastIndexOf('<') > "map".length()) {
            throw new Mistake(
                    field.getLocation(), "a map cannot be inside a oneof or another map; wrap it in a message");
        }
        String name = Names.mapEntry(field.getName());
        String entryScope = declare(scope, name, field.getLocation());
        DescriptorProto.Builder entry = DescriptorProto.newBuilder().setName(name);
        entry.getOptionsBuilder().setMapEntry(true);
        for (String part : type.substring("map<".length(), type.length() - 1).split(", ", 2)) {
            int number = entry.getFieldCount() + 1;
            entry.addField(typed(
                    bare(number == 1 ? "key" : "value", number, null, entryScope, field.getLocation()),
                    part,
                    entryScope));
        }
        FieldDescriptorProto.Builder map = field(field, name, scope).setLabel(Label.LABEL_REPEATED);
        if (map.getOptions().hasFeatures()) {
            entry.getFieldBuilderList()
                    .forEach(part -> part.getOptionsBuilder()
                            .setFeatures(map.getOptions().getFeatures()));
        }
        parent.addNestedType(entry);
        return map;
    }

    private FieldDescriptorProto.Builder group(GroupElement group, String scope, DescriptorProto.Builder parent) {
        String inner = declare(scope, group.getName(), group.getLocation());
        DescriptorProto.Builder type = DescriptorProto.newBuilder().setName(group.getName());
        group.getFields().forEach(field -> type.addField(fieldOrMap(field, inner, type, -1)));
        parent.addNestedType(type);
        return bare(
                        group.getName().toLowerCase(Locale.ROOT),
                        group.getTag(),
                        group.getLabel(),
                        scope,
                        group.getLocation())
                .setType(FieldDescriptorProto.Type.TYPE_GROUP)
                .setTypeName("." + inner);
    }

    private FieldDescriptorProto.Builder field(FieldElement field, String type, String scope) {
        FieldDescriptorProto.Builder out =
                typed(bare(field.getName(), field.getTag(), field.getLabel(), scope, field.getLocation()), type, scope);
        if (file.getSyntax() == Syntax.PROTO_3 && field.getLabel() == Field.Label.OPTIONAL) {
            if (edition != null) {
                throw new Mistake(field.getLocation(), "editions have no label optional; use features.field_presence");
            }
            out.setProto3Optional(true);
        }
        String value = field.getDefaultValue();
        if (value != null) {
            out.setDefaultValue(type.equals("bytes") ? TextFormat.escapeBytes(Literals.bytes(value)) : utf8(value));
        }
        if (field.getJsonName() != null) {
            out.setJsonName(utf8(field.getJsonName()));
        }
        options(field.getOptions(), scope, field.getLocation(), out::getOptionsBuilder);
        return out;
    }

    private FieldDescriptorProto.Builder bare(
            String name, int number, Field.@Nullable Label label, String scope, Location location) {
        declare(scope, name, location);
        FieldDescriptorProto.Builder out =
                FieldDescriptorProto.newBuilder().setName(name).setNumber(number);
        if (label == Field.Label.REQUIRED) {
            return out.setLabel(Label.LABEL_REQUIRED);
        }
        return out.setLabel(label == Field.Label.REPEATED ? Label.LABEL_REPEATED : Label.LABEL_OPTIONAL);
    }

    private FieldDescriptorProto.Builder typed(FieldDescriptorProto.Builder field, String type, String scope) {
        FieldDescriptorProto.Type scalar = SCALARS.get(type);
        if (scalar != null) {
            return field.setType(scalar);
        }
        if (symbols != null) {
            field.setType(
                    symbols.type(type, scope) instanceof EnumDescriptor
                            ? FieldDescriptorProto.Type.TYPE_ENUM
                            : FieldDescriptorProto.Type.TYPE_MESSAGE);
        }
        return field.setTypeName(qualify(type, scope));
    }

    private String qualify(String type, String scope) {
        GenericDescriptor found = symbols == null ? null : symbols.type(type, scope);
        return found == null ? type : "." + found.getFullName();
    }

    private List<FieldDescriptorProto> extensions(ExtendElement extend, String scope) {
        return extend.getFields().stream()
                .map(field -> field(field, field.getType(), scope)
                        .setExtendee(qualify(extend.getName(), scope))
                        .build())
                .toList();
    }

    private EnumDescriptorProto enumeration(EnumElement type, String scope) {
        declare(scope, type.getName(), type.getLocation());
        EnumDescriptorProto.Builder out = EnumDescriptorProto.newBuilder().setName(type.getName());
        ProtoText.visibility(type).ifPresent(out::setVisibility);
        for (EnumConstantElement constant : type.getConstants()) {
            declare(Names.join(scope, type.getName()), constant.getName(), constant.getLocation());
            EnumValueDescriptorProto.Builder value = EnumValueDescriptorProto.newBuilder()
                    .setName(constant.getName())
                    .setNumber(constant.getTag());
            options(constant.getOptions(), scope, constant.getLocation(), value::getOptionsBuilder);
            out.addValue(value);
        }
        Reservations.add(type.getReserveds(), out);
        options(type.getOptions(), scope, type.getLocation(), out::getOptionsBuilder);
        return out.build();
    }

    private ServiceDescriptorProto service(ServiceElement service, String outer) {
        String scope = declare(outer, service.getName(), service.getLocation());
        ServiceDescriptorProto.Builder out = ServiceDescriptorProto.newBuilder().setName(service.getName());
        for (RpcElement rpc : service.getRpcs()) {
            declare(scope, rpc.getName(), rpc.getLocation());
            MethodDescriptorProto.Builder method = MethodDescriptorProto.newBuilder()
                    .setName(rpc.getName())
                    .setInputType(qualify(rpc.getRequestType(), scope))
                    .setOutputType(qualify(rpc.getResponseType(), scope));
            if (rpc.getRequestStreaming()) {
                method.setClientStreaming(true);
            }
            if (rpc.getResponseStreaming()) {
                method.setServerStreaming(true);
            }
            options(rpc.getOptions(), scope, rpc.getLocation(), method::getOptionsBuilder);
            out.addMethod(method);
        }
        options(service.getOptions(), outer, service.getLocation(), out::getOptionsBuilder);
        return out.build();
    }

    private void options(
            List<OptionElement> options, String scope, @Nullable Location location, Supplier<Message.Builder> target) {
        if (symbols == null) {
            return;
        }
        OptionParser parser = new OptionParser(symbols, maxDepth, edition != null);
        try {
            for (OptionElement option : options) {
                parser.apply(option, scope, target.get());
            }
        } catch (Mistake e) {
            throw location == null ? e : new Mistake(location, Mistake.reason(e));
        }
    }

    private String declare(String scope, String name, Location location) {
        String fullName = Names.join(scope, name);
        locations.put(fullName, location);
        return fullName;
    }

    private static String utf8(String parsed) {
        return Literals.bytes(parsed).toStringUtf8();
    }
}
