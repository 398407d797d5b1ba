package io.flotilla.schemas.avro;

import com.fasterxml.jackson.databind.JsonNode;
import io.flotilla.schemas.model.InvalidSchemaException;
import io.flotilla.schemas.text.JsonText;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.avro.NameValidator;

/** The names that a schema's JSON declares and uses. Unlike Avro's parser, it says where a wrong one is, and tells names from namespaces. */
final class AvroNames {
    private static final List<String> PRIMITIVES =
            List.of("null", "boolean", "int", "long", "float", "double", "bytes", "string");

    /** A word of the schema, with the namespace in force there and the path of its field, which is empty at the top. */
    private record Name(String word, String namespace, String field) {
        String full() {
            return namespace.isEmpty() || word.contains(".") ? word : namespace + "." + word;
        }

        InvalidSchemaException mistake(String what, String advice) {
            return new InvalidSchemaException("Invalid Avro schema: " + (field.isEmpty() ? "" : "field " + field + ": ")
                    + what + " '" + JsonText.excerpt(word) + "'. " + advice);
        }
    }

    private final List<Name> types = new ArrayList<>();
    private final List<Name> members = new ArrayList<>();
    private final List<Name> uses = new ArrayList<>();

    AvroNames(JsonNode schema) {
        collect(schema, "", "");
    }

    private void collect(JsonNode type, String namespace, String field) {
        if (type.isTextual()) {
            uses.add(new Name(type.asText(), namespace, field));
        } else if (type.isArray()) {
            type.forEach(branch -> collect(branch, namespace, field));
        } else if (type.isObject()) {
            switch (type.path("type").asText()) {
                case "array" -> collect(type.path("items"), namespace, field);
                case "map" -> collect(type.path("values"), namespace, field);
                case "fixed" -> declare(type, namespace, field);
                case "enum" -> {
                    declare(type, namespace, field);
                    type.path("symbols").forEach(symbol -> members.add(new Name(symbol.asText(), "", field)));
                }
                case "record", "error" -> {
                    String inner = declare(type, namespace, field);
                    for (JsonNode member : type.path("fields")) {
                        String name = member.path("name").asText();
                        members.add(new Name(name, "", field));
                        collect(
                                member.path("type"),
                                inner,
                                JsonText.excerpt(field.isEmpty() ? name : field + "." + name));
                    }
                }
                default -> collect(type.path("type"), namespace, field);
            }
        }
    }

    /** Returns the type's namespace. */
    private String declare(JsonNode type, String outer, String field) {
        String name = type.path("name").asText();
        int dot = name.lastIndexOf('.');
        String namespace = dot < 0 ? type.path("namespace").asText(outer) : name.substring(0, dot);
        types.add(new Name(name.substring(dot + 1), namespace, field));
        return namespace;
    }

    /** Refuses the first type that is neither primitive, nor declared, nor among these full names. */
    void requireKnownTypes(Set<String> referenced) throws InvalidSchemaException {
        Set<String> known = new HashSet<>(referenced);
        known.addAll(PRIMITIVES);
        types.forEach(type -> known.add(type.full()));
        for (Name use : uses) {
            if (!known.contains(use.word()) && !known.contains(use.full())) {
                throw use.mistake(
                        "unknown type",
                        "Use " + String.join(", ", PRIMITIVES)
                                + ", an object of type record, enum, array, map or fixed, or the full name of a declared or referenced type");
            }
        }
    }

    void requireValidNames() throws InvalidSchemaException {
        for (List<Name> names : List.of(types, members)) {
            for (Name name : names) {
                requireValid(name, "illegal name");
            }
        }
    }

    void requireValidNamespaces() throws InvalidSchemaException {
        for (Name type : types) {
            if (!type.namespace().isEmpty()) {
                for (String part : type.namespace().split("\\.", -1)) {
                    requireValid(new Name(part, "", type.field()), "illegal part of a namespace");
                }
            }
        }
    }

    private static void requireValid(Name name, String what) throws InvalidSchemaException {
        if (!NameValidator.UTF_VALIDATOR.validate(name.word()).isOK()) {
            throw name.mistake(what, "Use letters, digits and '_', with no digit first");
        }
    }
}
