package io.flotilla.schemas.protobuf;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.protobuf.Message;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Prints a descriptor as {@code .proto} text. The result is a schema's identity: a change of layout makes stored schemas new ones.
 *
 * <p>Records name their message by position, so every message keeps its index, also in the normalized form.
 */
final class ProtoPrinter {
    private static final Comparator<FieldDescriptor> BY_NUMBER = Comparator.comparingInt(FieldDescriptor::getNumber);
    private static final Comparator<GenericDescriptor> BY_NAME = Comparator.comparing(GenericDescriptor::getFullName);

    private final FileDescriptor file;
    private final boolean normalize;
    private final boolean spellEntries;
    private final int maxChars;
    private final boolean proto3;
    private final boolean editions;
    private final Symbols symbols;
    private final OptionPrinter options;
    private final Set<Descriptor> spelledOut = new HashSet<>();
    private final StringBuilder out = new StringBuilder();
    private String indent = "";
    /** Whether the next line starts a section, and so follows an empty line unless it is the first of its block. */
    private boolean gap;

    private ProtoPrinter(FileDescriptor file, boolean normalize, boolean spellEntries, int maxChars) {
        this.file = file;
        this.normalize = normalize;
        this.spellEntries = spellEntries;
        this.maxChars = maxChars;
        this.proto3 = file.toProto().getSyntax().equals("proto3");
        this.editions = Editions.usedBy(file);
        this.symbols = new Symbols(file);
        this.options = new OptionPrinter(symbols, normalize);
    }

    static String print(FileDescriptor file, int maxChars) {
        return new ProtoPrinter(file, false, false, maxChars).file();
    }

    /** Declares a map's entry as a message wherever a nested message follows it, so that counting the text's messages gives the indexes. */
    static String printWithEntries(FileDescriptor file, int maxChars) {
        return new ProtoPrinter(file, false, true, maxChars).file();
    }

    static String printNormalized(FileDescriptor file) {
        return new ProtoPrinter(file, true, false, Integer.MAX_VALUE).file();
    }

    private String file() {
        String scope = file.getPackage();
        line(
                editions
                        ? "edition = \"" + Editions.year(file.toProto().getEdition()) + "\";"
                        : "syntax = \"" + (proto3 ? "proto3" : "proto2") + "\";");
        if (!scope.isEmpty()) {
            line("package " + scope + ";");
        }
        imports(file.toProto());
        optionLines(file.toProto().getOptions(), scope);
        gap = true;
        file.getMessageTypes().forEach(this::message);
        ordered(file.getEnumTypes(), BY_NAME).forEach(this::enumeration);
        extensions(file.getExtensions(), scope);
        gap = true;
        ordered(file.getServices(), BY_NAME).forEach(this::service);
        return out.toString();
    }

    private void imports(FileDescriptorProto proto) {
        Set<Integer> isPublic = new HashSet<>(proto.getPublicDependencyList());
        Set<Integer> isWeak = new HashSet<>(proto.getWeakDependencyList());
        gap = true;
        for (String kind : List.of("", "public ", "weak ")) {
            List<String> paths = new ArrayList<>();
            for (int i = 0; i < proto.getDependencyCount(); i++) {
                if (kind.equals(isPublic.contains(i) ? "public " : isWeak.contains(i) ? "weak " : "")) {
                    paths.add(proto.getDependency(i));
                }
            }
            ordered(paths, Comparator.naturalOrder()).stream()
                    .distinct()
                    .forEach(path -> line("import " + kind + Literals.quote(path) + ";"));
        }
        if (editions) {
            ordered(proto.getOptionDependencyList(), Comparator.naturalOrder())
                    .forEach(path -> line("import option " + Literals.quote(path) + ";"));
        }
    }

    private void message(Descriptor message) {
        block(
                Editions.modifier(message.toProto().getVisibility()) + "message " + message.getName(),
                () -> body(message));
    }

    private void body(Descriptor message) {
        String outer = Names.parent(message.getFullName());
        reserved(NumberRanges.reserved(message.toProto()), message.toProto().getReservedNameList());
        optionLines(message.toProto().getOptions(), outer);
        gap = true;
        if (spellEntries) {
            spelledOut.addAll(upToLastMessage(message.getNestedTypes()));
        }
        Set<Descriptor> inline = message.getFields().stream()
                .filter(this::declaresType)
                .map(FieldDescriptor::getMessageType)
                .collect(Collectors.toSet());
        Deque<Descriptor> nested = new ArrayDeque<>(message.getNestedTypes());
        for (FieldDescriptor field : ordered(message.getFields(), BY_NUMBER)) {
            if (field.getRealContainingOneof() == null) {
                messagesBefore(field, nested, inline);
                field(field, message.getFullName());
            }
        }
        gap = true;
        List<OneofDescriptor> oneofs = message.getOneofs().stream()
                .filter(oneof -> oneof.getField(0).getRealContainingOneof() != null)
                .toList();
        for (OneofDescriptor oneof : ordered(oneofs, BY_NAME)) {
            oneof.getFields().forEach(field -> messagesBefore(field, nested, inline));
            block("oneof " + oneof.getName(), () -> {
                optionLines(oneof.toProto().getOptions(), message.getFullName());
                gap = true;
                ordered(oneof.getFields(), BY_NUMBER).forEach(field -> field(field, message.getFullName()));
            });
        }
        gap = true;
        for (DescriptorProto.ExtensionRange range : ordered(
                message.toProto().getExtensionRangeList(),
                Comparator.comparingInt(DescriptorProto.ExtensionRange::getStart))) {
            String numbers = new NumberRanges.Range(range.getStart(), range.getEnd() - 1)
                    .print(DescriptorRules.MAX_FIELD_NUMBER);
            line("extensions " + numbers + brackets(options.print(range.getOptions(), outer)) + ";");
        }
        gap = true;
        nested.forEach(this::message);
        ordered(message.getEnumTypes(), BY_NAME).forEach(this::enumeration);
        extensions(message.getExtensions(), message.getFullName());
    }

    private static List<Descriptor> upToLastMessage(List<Descriptor> nested) {
        int end = nested.size();
        while (end > 0 && nested.get(end - 1).getOptions().getMapEntry()) {
            end--;
        }
        return nested.subList(0, end);
    }

    /** A map or group takes the next index among the nested messages, so those with a lower index must be printed first. */
    private void messagesBefore(FieldDescriptor field, Deque<Descriptor> nested, Set<Descriptor> inline) {
        if (declaresType(field)) {
            for (Descriptor next = nested.remove(); !inline.contains(next); next = nested.remove()) {
                message(next);
            }
        }
    }

    private boolean declaresType(FieldDescriptor field) {
        return Editions.declaresGroup(field) || isMap(field);
    }

    /** Whether {@code map<K, V>} would declare exactly this field's entry type. Java clients spell that type out. */
    private boolean isMap(FieldDescriptor field) {
        return field.isMapField()
                && !spelledOut.contains(field.getMessageType())
                && !field.isExtension()
                && field.getContainingType().equals(field.getMessageType().getContainingType())
                && field.getMessageType().getName().equals(Names.mapEntry(field.getName()));
    }

    private void field(FieldDescriptor field, String scope) {
        List<String> settings = new ArrayList<>();
        if (field.hasDefaultValue()) {
            settings.add("default = " + Literals.of(field, field.getDefaultValue()));
        }
        if (field.toProto().hasJsonName() && !field.getJsonName().equals(Names.json(field.getName()))) {
            settings.add("json_name = " + Literals.quote(field.getJsonName()));
        }
        settings.addAll(options.print(field.toProto().getOptions(), scope));
        String rest = " = " + field.getNumber() + brackets(settings);
        if (Editions.declaresGroup(field)) {
            block(
                    label(field) + "group " + field.getMessageType().getName() + rest,
                    () -> body(field.getMessageType()));
        } else if (isMap(field)) {
            List<FieldDescriptor> entry = field.getMessageType().getFields();
            line("map<" + type(entry.get(0), scope) + ", " + type(entry.get(1), scope) + "> " + field.getName() + rest
                    + ";");
        } else {
            line(label(field) + type(field, scope) + " " + field.getName() + rest + ";");
        }
    }

    private String label(FieldDescriptor field) {
        if (editions && !field.isRepeated()) {
            return "";
        }
        if (field.isRepeated() || field.isRequired()) {
            return field.isRepeated() ? "repeated " : "required ";
        }
        return (proto3 ? field.toProto().getProto3Optional() : field.getContainingOneof() == null) ? "optional " : "";
    }

    private String type(FieldDescriptor field, String scope) {
        return switch (field.getJavaType()) {
            case MESSAGE -> name(field.getMessageType(), scope);
            case ENUM -> name(field.getEnumType(), scope);
            default -> field.getType().name().toLowerCase(Locale.ROOT);
        };
    }

    private String name(GenericDescriptor type, String scope) {
        return normalize ? "." + type.getFullName() : symbols.shortName(type, scope);
    }

    private void enumeration(EnumDescriptor type) {
        String scope = Names.parent(type.getFullName());
        block(Editions.modifier(type.toProto().getVisibility()) + "enum " + type.getName(), () -> {
            reserved(NumberRanges.reserved(type.toProto()), type.toProto().getReservedNameList());
            options.print(type.toProto().getOptions(), scope).forEach(option -> line("option " + option + ";"));
            // The first value is the default, and the first of several aliases is the name in JSON.
            Comparator<EnumValueDescriptor> order = Comparator.comparing(value -> value.getIndex() > 0);
            for (EnumValueDescriptor value :
                    ordered(type.getValues(), order.thenComparingInt(EnumValueDescriptor::getNumber))) {
                line(value.getName() + " = " + value.getNumber()
                        + brackets(options.print(value.toProto().getOptions(), scope)) + ";");
            }
        });
    }

    private void extensions(List<FieldDescriptor> extensions, String scope) {
        Map<String, List<FieldDescriptor>> byMessage = new LinkedHashMap<>();
        for (FieldDescriptor field : ordered(
                extensions,
                Comparator.comparing(FieldDescriptor::getContainingType, BY_NAME)
                        .thenComparing(BY_NUMBER))) {
            byMessage
                    .computeIfAbsent(name(field.getContainingType(), scope), name -> new ArrayList<>())
                    .add(field);
        }
        gap = true;
        byMessage.forEach((name, fields) ->
                block("extend " + name, () -> fields.forEach(field -> field(field, scope))));
    }

    private void service(ServiceDescriptor service) {
        String scope = service.getFullName();
        block("service " + service.getName(), () -> {
            optionLines(service.toProto().getOptions(), file.getPackage());
            gap = true;
            for (MethodDescriptor method : ordered(service.getMethods(), BY_NAME)) {
                String rpc = "rpc " + method.getName() + " (" + (method.isClientStreaming() ? "stream " : "")
                        + name(method.getInputType(), scope) + ") returns ("
                        + (method.isServerStreaming() ? "stream " : "") + name(method.getOutputType(), scope) + ")";
                if (options.print(method.toProto().getOptions(), scope).isEmpty()) {
                    line(rpc + ";");
                } else {
                    block(rpc, () -> optionLines(method.toProto().getOptions(), scope));
                }
            }
        });
    }

    private void reserved(NumberRanges numbers, List<String> names) {
        if (!numbers.ranges().isEmpty()) {
            line("reserved " + (normalize ? numbers.merged() : numbers).print() + ";");
        }
        if (!names.isEmpty()) {
            line(ordered(names, Comparator.naturalOrder()).stream()
                    .map(name -> editions && name.matches("[A-Za-z_]\\w*") ? name : Literals.quote(name))
                    .collect(Collectors.joining(", ", "reserved ", ";")));
        }
    }

    private void optionLines(Message set, String scope) {
        gap = true;
        options.print(set, scope).forEach(option -> line("option " + option + ";"));
    }

    private static String brackets(List<String> settings) {
        return switch (settings.size()) {
            case 0 -> "";
            case 1 -> " [" + settings.get(0) + "]";
            default -> OptionPrinter.block(" [", settings, "]");
        };
    }

    private <T> List<T> ordered(List<T> elements, Comparator<? super T> order) {
        return normalize ? elements.stream().sorted(order).toList() : elements;
    }

    private void block(String head, Runnable body) {
        line(head + " {");
        int start = out.length();
        String outer = indent;
        indent += "  ";
        body.run();
        indent = outer;
        gap = false;
        if (out.length() == start) {
            out.insert(start - 1, '}');
        } else {
            line("}");
        }
    }

    private void line(String text) {
        if (gap && out.charAt(out.length() - 2) != '{') {
            out.append('\n');
        }
        gap = false;
        out.append(indent).append(text.replace("\n", "\n" + indent)).append('\n');
        if (out.length() > maxChars) {
            throw new Mistake("once printed, the schema has more than " + maxChars + " characters");
        }
    }
}
