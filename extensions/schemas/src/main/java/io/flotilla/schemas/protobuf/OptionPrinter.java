package io.flotilla.schemas.protobuf;

import com.google.protobuf.DescriptorProtos.FeatureSet;
import com.google.protobuf.DescriptorProtos.UninterpretedOption;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Prints a descriptor's options. A descriptor does not keep their order, so standard ones come first, each kind by field number. */
final class OptionPrinter {
    private record Option(String name, String value) {}

    private final Symbols symbols;
    private final boolean sorted;

    OptionPrinter(Symbols symbols, boolean sorted) {
        this.symbols = symbols;
        this.sorted = sorted;
    }

    /** Returns {@code name = value} for each option; a value may span lines. */
    List<String> print(Message options, String scope) {
        List<Option> all = new ArrayList<>();
        if (options.getSerializedSize() > 0) {
            options.getAllFields().forEach((field, value) -> {
                if (value instanceof FeatureSet features) {
                    addFeatures(features, scope, all);
                } else if (!field.isExtension() && !field.getName().equals("uninterpreted_option")) {
                    values(field, value).forEach(text -> all.add(new Option(field.getName(), text)));
                }
            });
            symbols.extended(options.getDescriptorForType().getFullName())
                    .forEach(type -> addCustom(type, options, scope, all));
            for (Object option : (List<?>)
                    options.getField(options.getDescriptorForType().findFieldByName("uninterpreted_option"))) {
                all.add(uninterpreted((UninterpretedOption) option));
            }
        }
        if (sorted) {
            all.sort(Comparator.comparing(Option::name));
        }
        return all.stream()
                .map(option -> option.name() + " = " + option.value())
                .toList();
    }

    private void addCustom(Descriptor type, Message options, String scope, List<Option> all) {
        extensions(type, options, scope)
                .forEach((field, value) -> values(field, value)
                        .forEach(text -> all.add(new Option("(" + name(field, scope) + ")", text))));
    }

    /** Each feature is an option of its own, as people write them. */
    private void addFeatures(FeatureSet features, String scope, List<Option> all) {
        addFields("features.", features, all);
        for (Descriptor type : symbols.extended(FeatureSet.getDescriptor().getFullName())) {
            extensions(type, features, scope).forEach((field, value) -> {
                if (value instanceof Message custom) {
                    addFields("features.(" + name(field, scope) + ").", custom, all);
                }
            });
        }
    }

    private static void addFields(String prefix, Message message, List<Option> all) {
        message.getAllFields()
                .forEach((field, value) ->
                        values(field, value).forEach(text -> all.add(new Option(prefix + field.getName(), text))));
    }

    private Map<FieldDescriptor, Object> extensions(Descriptor type, Message options, String scope) {
        DynamicMessage.Builder parsed = DynamicMessage.newBuilder(type);
        try {
            parsed.mergeFrom(options.toByteString(), symbols.registry());
        } catch (InvalidProtocolBufferException e) {
            throw new Mistake("an option in '" + scope + "' is malformed: " + Mistake.reason(e));
        }
        Map<FieldDescriptor, Object> fields =
                new LinkedHashMap<>(parsed.buildPartial().getAllFields());
        fields.keySet().removeIf(field -> !field.isExtension());
        return fields;
    }

    private String name(FieldDescriptor extension, String scope) {
        if (!sorted && extension.equals(symbols.extension(extension.getName(), scope))) {
            return extension.getName();
        }
        return (extension.equals(symbols.extension(extension.getFullName(), scope)) ? "" : ".")
                + extension.getFullName();
    }

    private static List<String> values(FieldDescriptor field, Object value) {
        List<String> values = new ArrayList<>();
        for (Object one : field.isRepeated() ? (List<?>) value : List.of(value)) {
            values.add(one instanceof Message message ? aggregate(message) : Literals.of(field, one));
        }
        if (field.isMapField()) {
            // Clients serialize a map in any order.
            values.sort(Comparator.naturalOrder());
        }
        return values;
    }

    private static String aggregate(Message message) {
        List<String> entries = new ArrayList<>();
        message.getAllFields().forEach((field, value) -> {
            String name = Editions.declaresGroup(field) ? field.getMessageType().getName() : field.getName();
            List<String> values = values(field, value);
            entries.add((field.isExtension() ? "[" + field.getFullName() + "]" : name) + ": "
                    + (field.isRepeated() ? block("[", values, "]") : values.get(0)));
        });
        return block("{", entries, "}");
    }

    /** Puts each entry on a line of its own, indented. */
    static String block(String open, List<String> entries, String close) {
        return entries.isEmpty()
                ? open + close
                : open + ("\n" + String.join(",\n", entries)).replace("\n", "\n  ") + "\n" + close;
    }

    private static Option uninterpreted(UninterpretedOption option) {
        String name = option.getNameList().stream()
                .map(part -> part.getIsExtension() ? "(" + part.getNamePart() + ")" : part.getNamePart())
                .collect(Collectors.joining("."));
        if (option.hasStringValue()) {
            return new Option(name, Literals.quote(option.getStringValue()));
        } else if (option.hasAggregateValue()) {
            String value = option.getAggregateValue();
            // protoc leaves out the braces.
            return new Option(name, value.startsWith("{") || value.startsWith("[") ? value : "{" + value + "}");
        } else if (option.hasDoubleValue()) {
            return new Option(name, Literals.decimal(option.getDoubleValue(), false));
        } else if (option.hasNegativeIntValue()) {
            return new Option(name, Long.toString(option.getNegativeIntValue()));
        }
        return new Option(
                name,
                option.hasIdentifierValue()
                        ? option.getIdentifierValue()
                        : Long.toUnsignedString(option.getPositiveIntValue()));
    }
}
