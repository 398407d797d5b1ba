package io.flotilla.schemas.protobuf;

import com.google.protobuf.DescriptorProtos.UninterpretedOption;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.squareup.wire.schema.internal.parser.OptionElement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Writes parsed options into a descriptor's options message. An option that no visible file defines stays uninterpreted, because other
 * registries accept such schemas and it has no effect on data.
 */
final class OptionParser {
    private final Symbols symbols;
    private final int maxDepth;
    private final boolean editions;

    OptionParser(Symbols symbols, int maxDepth, boolean editions) {
        this.symbols = symbols;
        this.maxDepth = maxDepth;
        this.editions = editions;
    }

    void apply(OptionElement option, String scope, Message.Builder target) {
        List<UninterpretedOption.NamePart> path = new ArrayList<>();
        OptionElement last = option;
        addParts(last, path);
        while (last.getValue() instanceof OptionElement inner) {
            last = inner;
            addParts(last, path);
        }
        if (path.size() > maxDepth) {
            throw new Mistake("an option is nested deeper than " + maxDepth + " levels");
        }
        Descriptor type = target.getDescriptorForType();
        String first = path.get(0).getNamePart();
        boolean custom = path.get(0).getIsExtension();
        boolean feature = !custom && first.equals("features");
        if ((feature && !editions) || (!custom && first.equals("uninterpreted_option"))) {
            throw new Mistake("option " + first + " is not allowed" + (feature ? " in proto2 and proto3" : ""));
        }
        String value = last.getKind() == OptionElement.Kind.STRING || !(last.getValue() instanceof String word)
                ? text(last.getValue())
                : word;
        FieldDescriptor field = custom ? symbols.extension(first, scope) : type.findFieldByName(first);
        boolean undefinedFeature = feature
                && path.stream()
                        .anyMatch(
                                part -> part.getIsExtension() && symbols.extension(part.getNamePart(), scope) == null);
        if (field == null || undefinedFeature) {
            target.addRepeatedField(type.findFieldByName("uninterpreted_option"), uninterpreted(path, last, value));
        } else if (field.getContainingType().getFullName().equals(type.getFullName())) {
            merge(field, assignment(path, scope, value), target);
        } else {
            throw new Mistake(
                    "option " + first + " extends " + field.getContainingType().getName() + ", not " + type.getName());
        }
    }

    private void merge(FieldDescriptor field, String assignment, Message.Builder target) {
        DynamicMessage.Builder parsed = DynamicMessage.newBuilder(field.getContainingType());
        try {
            TextFormat.merge(assignment, symbols.registry(), parsed);
            target.mergeFrom(parsed.buildPartial().toByteString());
        } catch (TextFormat.ParseException | InvalidProtocolBufferException e) {
            throw new Mistake(
                    "option " + field.getName() + ": " + Mistake.reason(e).replaceFirst("^\\d+:\\d+: ", ""));
        }
    }

    private void addParts(OptionElement option, List<UninterpretedOption.NamePart> path) {
        String name = option.getName();
        if (editions && name.startsWith(ProtoText.CUSTOM_FEATURE)) {
            path.add(UninterpretedOption.NamePart.newBuilder()
                    .setNamePart("features")
                    .setIsExtension(false)
                    .build());
            name = name.substring(ProtoText.CUSTOM_FEATURE.length());
        }
        for (String part : option.isParenthesized() ? new String[] {name} : name.split("\\.", -1)) {
            if (part.isEmpty() || part.startsWith("[")) {
                throw new Mistake("'" + name + "' is not an option's name");
            }
            path.add(UninterpretedOption.NamePart.newBuilder()
                    .setNamePart(part)
                    .setIsExtension(option.isParenthesized())
                    .build());
        }
    }

    /** Turns {@code (a).b = 1} into the text format's {@code [pkg.a] { b: 1 }}. */
    private String assignment(List<UninterpretedOption.NamePart> path, String scope, String value) {
        List<String> names = new ArrayList<>();
        for (UninterpretedOption.NamePart part : path) {
            FieldDescriptor extension = part.getIsExtension() ? symbols.extension(part.getNamePart(), scope) : null;
            String name = extension == null ? part.getNamePart() : extension.getFullName();
            names.add(part.getIsExtension() ? "[" + name + "]" : name);
        }
        return String.join(" { ", names) + ": " + value + " }".repeat(path.size() - 1);
    }

    private static UninterpretedOption uninterpreted(
            List<UninterpretedOption.NamePart> path, OptionElement last, String value) {
        UninterpretedOption.Builder option = UninterpretedOption.newBuilder().addAllName(path);
        switch (last.getKind()) {
            case STRING -> option.setStringValue(Literals.bytes((String) last.getValue()));
            case MAP, LIST -> option.setAggregateValue(value);
            default -> option.setIdentifierValue(value);
        }
        return option.build();
    }

    /** Spells one of Wire's values in the text format. {@link ProtoText} has bounded its depth. */
    private static String text(Object value) {
        return switch (value) {
            case String string -> Literals.quote(Literals.bytes(string));
            case OptionElement.OptionPrimitive primitive -> primitive.getValue().toString();
            case List<?> list -> list.stream().map(OptionParser::text).collect(Collectors.joining(", ", "[", "]"));
            case Map<?, ?> map ->
                map.entrySet().stream()
                        .map(entry -> entry.getKey() + ": " + text(entry.getValue()))
                        .collect(Collectors.joining(", ", "{", "}"));
            case null, default ->
                throw new Mistake("inside braces, write an option's nested fields with braces, not dots");
        };
    }
}
