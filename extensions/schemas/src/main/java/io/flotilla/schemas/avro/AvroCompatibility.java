package io.flotilla.schemas.avro;

import io.flotilla.schemas.model.Incompatibility;
import io.flotilla.schemas.model.SchemaLimits;
import io.flotilla.schemas.text.JsonText;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.avro.Schema;

/**
 * Avro's rules of schema resolution, with the verdicts and error kinds of the library's checker. That checker lists a mistake once for every path to
 * it, and has no limit. Each record that uses the previous one twice doubles its time and memory, so 24 records in 3 KB exhaust a heap of 512 MB.
 *
 * <p>Unlike the library, it does not count an invalid default as a default, because a reader fails on one.
 */
final class AvroCompatibility {
    private static final int MAX_PROBLEMS = 100;
    private static final int MAX_STEPS = 5_000_000;
    private static final int MAX_DEPTH = 400;

    private record Pair(String reader, String writer) {}

    private final AvroEncoder defaults;
    private final List<Incompatibility> problems = new ArrayList<>();
    private final List<Object> path = new ArrayList<>();
    /** Named types that are compatible, provided that those still being compared are. {@link #assumedInOrder} has the same pairs. */
    private final Set<Pair> assumed = new HashSet<>();

    private final List<Pair> assumedInOrder = new ArrayList<>();
    private final Set<Pair> failed = new HashSet<>();
    private final Set<Pair> reported = new HashSet<>();
    /** How many unions are trying a branch; a mismatch inside one is not reported. */
    private int trials;

    private int steps;
    private boolean exhausted;

    private AvroCompatibility(SchemaLimits limits) {
        this.defaults = AvroEncoder.forDefaults(limits);
    }

    static List<Incompatibility> problems(Schema reader, Schema writer, SchemaLimits limits) {
        AvroCompatibility check = new AvroCompatibility(limits);
        check.reads(reader, writer);
        return check.exhausted
                ? List.of(new Incompatibility(
                        "SCHEMA_TOO_COMPLEX",
                        "/",
                        "The schemas are too complex to compare; simplify them, or use compatibility NONE"))
                : List.copyOf(check.problems);
    }

    static boolean isNamed(Schema type) {
        return type.getType() == Schema.Type.RECORD
                || type.getType() == Schema.Type.ENUM
                || type.getType() == Schema.Type.FIXED;
    }

    private boolean reads(Schema reader, Schema writer) {
        exhausted |= ++steps > MAX_STEPS || path.size() > MAX_DEPTH;
        if (exhausted) {
            return false;
        }
        if (writer.isUnion()) {
            boolean all = true;
            for (int i = 0; i < writer.getTypes().size() && !exhausted; i++) {
                all &= readsAt(i, reader, writer.getTypes().get(i));
            }
            return all;
        }
        if (reader.isUnion()) {
            return anyBranchReads(reader, writer)
                    || problem(
                            "MISSING_UNION_BRANCH",
                            "The reader's schema has no branch that reads " + writer.getFullName() + " in the union",
                            "reader union lacking writer type: " + writer.getType());
        }
        if (reader.getType() != writer.getType()) {
            return promotes(writer.getType(), reader.getType())
                    || problem(
                            "TYPE_MISMATCH",
                            "The reader's schema has " + reader.getFullName() + " where the writer's schema has "
                                    + writer.getFullName(),
                            "reader type: " + reader.getType() + " not compatible with writer type: "
                                    + writer.getType());
        }
        return switch (reader.getType()) {
            case ARRAY -> readsAt("items", reader.getElementType(), writer.getElementType());
            case MAP -> readsAt("values", reader.getValueType(), writer.getValueType());
            case RECORD, ENUM, FIXED -> readsNamed(reader, writer);
            default -> true;
        };
    }

    private boolean readsAt(Object step, Schema reader, Schema writer) {
        path.add(step);
        boolean reads = reads(reader, writer);
        path.removeLast();
        return reads;
    }

    private boolean anyBranchReads(Schema union, Schema writer) {
        steps += union.getTypes().size();
        trials++;
        boolean any = false;
        for (Schema branch : union.getTypes()) {
            if (branch.getType() == writer.getType()
                    ? !isNamed(branch) || namesMatch(branch, writer)
                    : promotes(writer.getType(), branch.getType())) {
                any = any || reads(branch, writer);
            }
        }
        trials--;
        return any;
    }

    private static boolean promotes(Schema.Type writer, Schema.Type reader) {
        return switch (writer) {
            case INT -> reader == Schema.Type.LONG || reader == Schema.Type.FLOAT || reader == Schema.Type.DOUBLE;
            case LONG -> reader == Schema.Type.FLOAT || reader == Schema.Type.DOUBLE;
            case FLOAT -> reader == Schema.Type.DOUBLE;
            case STRING -> reader == Schema.Type.BYTES;
            case BYTES -> reader == Schema.Type.STRING;
            default -> false;
        };
    }

    private boolean namesMatch(Schema reader, Schema writer) {
        if (reader.getName().equals(writer.getName())) {
            return true;
        }
        Set<String> aliases = reader.getAliases();
        steps += aliases.size();
        return aliases.contains(writer.getFullName());
    }

    private boolean readsNamed(Schema reader, Schema writer) {
        Pair pair = new Pair(reader.getFullName(), writer.getFullName());
        if (reported.contains(pair) || (trials > 0 && failed.contains(pair))) {
            return false;
        }
        if (!assumed.add(pair)) {
            return true;
        }
        int mark = assumedInOrder.size();
        assumedInOrder.add(pair);
        boolean reads = namesMatch(reader, writer)
                || problem(
                        "NAME_MISMATCH",
                        "The reader's schema names the type " + reader.getFullName() + " and has no alias "
                                + writer.getFullName(),
                        "expected: " + writer.getFullName(),
                        "name");
        reads &= switch (reader.getType()) {
            case RECORD -> readsFields(reader, writer);
            case ENUM -> readsSymbols(reader, writer);
            default ->
                reader.getFixedSize() == writer.getFixedSize()
                        || problem(
                                "FIXED_SIZE_MISMATCH",
                                "The size of " + reader.getFullName() + " differs",
                                "expected: " + writer.getFixedSize() + ", found: " + reader.getFixedSize(),
                                "size");
        };
        if (!reads) {
            while (assumedInOrder.size() > mark) {
                assumed.remove(assumedInOrder.removeLast());
            }
            (trials > 0 ? failed : reported).add(pair);
        }
        return reads;
    }

    private boolean readsSymbols(Schema reader, Schema writer) {
        steps += writer.getEnumSymbols().size();
        List<String> missing = writer.getEnumSymbols().stream()
                .filter(symbol -> !reader.hasEnumSymbol(symbol))
                .toList();
        return missing.isEmpty()
                || (reader.getEnumDefault() != null && reader.hasEnumSymbol(reader.getEnumDefault()))
                || problem(
                        "MISSING_ENUM_SYMBOLS",
                        "The reader's schema has no default for the enum " + reader.getFullName()
                                + " and lacks the symbols " + JsonText.excerpt(missing.toString()),
                        missing.toString(),
                        "symbols");
    }

    private boolean readsFields(Schema reader, Schema writer) {
        boolean all = true;
        path.add("fields");
        for (Schema.Field field : reader.getFields()) {
            List<Schema.Field> sources = sources(field, writer);
            path.add(field.pos());
            if (sources.size() > 1) {
                all = problem(
                        "NAME_MISMATCH",
                        "The field '" + field.name()
                                + "' of the reader's schema matches several fields of the writer's schema "
                                + "through its aliases",
                        field.name());
            } else if (sources.size() == 1) {
                all &= readsAt("type", field.schema(), sources.get(0).schema());
            } else if (!field.hasDefaultValue() || !defaults.isValidDefault(field)) {
                all = problem(
                        "READER_FIELD_MISSING_DEFAULT_VALUE",
                        "The field '" + field.name() + "' of the reader's schema has "
                                + (field.hasDefaultValue() ? "an invalid" : "no")
                                + " default value and is missing in the writer's schema",
                        field.name());
            }
            path.removeLast();
        }
        path.removeLast();
        return all;
    }

    private List<Schema.Field> sources(Schema.Field field, Schema writer) {
        Set<String> names = new HashSet<>(field.aliases());
        names.add(field.name());
        steps += names.size();
        return names.stream()
                .filter(name -> writer.getField(name) != null)
                .map(writer::getField)
                .toList();
    }

    /** Always returns false. */
    private boolean problem(String kind, String description, String detail, String... lastSteps) {
        if (trials == 0 && problems.size() < MAX_PROBLEMS) {
            List<String> parts =
                    new ArrayList<>(path.stream().map(String::valueOf).toList());
            parts.addAll(List.of(lastSteps));
            String at = "/" + String.join("/", parts);
            problems.add(
                    new Incompatibility(kind, at, description + " (at path '" + at + "')", JsonText.excerpt(detail)));
        }
        return false;
    }
}
