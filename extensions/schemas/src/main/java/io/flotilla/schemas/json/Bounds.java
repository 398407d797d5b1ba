package io.flotilla.schemas.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.flotilla.schemas.json.Written.Kind;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;
import java.util.Locale;

/** Compares the keywords that limit a number, a string, or the size of an array or object. */
final class Bounds {
    private Bounds() {}

    static void compare(Node reader, Written writer, Budget budget, Problems problems) {
        if (writer.kinds().contains(Kind.STRING)) {
            sizes("Length", reader, writer, problems);
            if (reader.has("pattern")
                    && writer.parts().stream()
                            .noneMatch(part -> part.get("pattern").equals(reader.get("pattern")))) {
                report("pattern", "CHANGED", writer, problems);
            }
        }
        if (writer.kinds().contains(Kind.ARRAY)) {
            sizes("Items", reader, writer, problems);
            if (reader.get("uniqueItems").asBoolean()
                    && writer.parts().stream()
                            .noneMatch(part -> part.get("uniqueItems").asBoolean())) {
                report("uniqueItems", "ADDED", writer, problems);
            }
        }
        if (writer.kinds().contains(Kind.OBJECT)) {
            sizes("Properties", reader, writer, problems);
        }
        if (writer.isNumeric()) {
            range("maximum", "exclusiveMaximum", 1, reader, writer, problems);
            range("minimum", "exclusiveMinimum", -1, reader, writer, problems);
            multiple(reader, writer, budget, problems);
        }
    }

    /** The smallest value of a keyword such as maxItems; infinite without one. */
    static double max(String keyword, Written writer) {
        return writer.having(keyword).stream()
                .mapToDouble(part -> part.get(keyword).asDouble())
                .min()
                .orElse(Double.POSITIVE_INFINITY);
    }

    private static void sizes(String what, Node reader, Written writer, Problems problems) {
        if (reader.has("max" + what) && reader.get("max" + what).asDouble() < max("max" + what, writer)) {
            report("max" + what, "DECREASED", writer, problems);
        }
        double min = reader.get("min" + what).asDouble();
        if (min > 0
                && writer.parts().stream()
                        .noneMatch(part -> part.get("min" + what).asDouble() >= min)) {
            report("min" + what, "INCREASED", writer, problems);
        }
    }

    /** Compares upper bounds; a sign of -1 turns lower bounds into them. */
    private static void range(
            String inclusive, String exclusive, int sign, Node reader, Written writer, Problems problems) {
        for (String keyword : List.of(inclusive, exclusive)) {
            if (!reader.get(keyword).isNumber()) {
                continue;
            }
            BigDecimal limit = signed(reader.get(keyword), sign);
            // In draft 4 the exclusive keyword is a flag on the other.
            boolean open = keyword.equals(exclusive) || reader.get(exclusive).booleanValue();
            boolean within = false;
            for (Node part : writer.parts()) {
                within |= part.get(inclusive).isNumber()
                        && within(
                                signed(part.get(inclusive), sign),
                                part.get(exclusive).booleanValue(),
                                limit,
                                open,
                                writer);
                within |= part.get(exclusive).isNumber()
                        && within(signed(part.get(exclusive), sign), true, limit, open, writer);
            }
            if (!within) {
                report(keyword, sign > 0 ? "DECREASED" : "INCREASED", writer, problems);
            }
        }
    }

    private static boolean within(
            BigDecimal bound, boolean boundOpen, BigDecimal limit, boolean limitOpen, Written writer) {
        if (writer.kinds().contains(Kind.FRACTION)) {
            return bound.compareTo(limit) < (boundOpen || !limitOpen ? 1 : 0);
        }
        BigDecimal largest = boundOpen
                ? bound.setScale(0, RoundingMode.CEILING).subtract(BigDecimal.ONE)
                : bound.setScale(0, RoundingMode.FLOOR);
        return largest.compareTo(limit) < (limitOpen ? 0 : 1);
    }

    private static BigDecimal signed(JsonNode number, int sign) {
        return sign > 0 ? number.decimalValue() : number.decimalValue().negate();
    }

    private static void multiple(Node reader, Written writer, Budget budget, Problems problems) {
        BigDecimal divisor = reader.get("multipleOf").decimalValue();
        if (!reader.has("multipleOf")
                || (!writer.kinds().contains(Kind.FRACTION) && Values.isMultiple(BigDecimal.ONE, divisor, budget))) {
            return;
        }
        List<BigDecimal> own = writer.having("multipleOf").stream()
                .map(part -> part.get("multipleOf").decimalValue())
                .toList();
        if (own.stream().noneMatch(step -> Values.isMultiple(step, divisor, budget))) {
            report(
                    "multipleOf",
                    own.stream().anyMatch(step -> Values.isMultiple(divisor, step, budget)) ? "EXPANDED" : "CHANGED",
                    writer,
                    problems);
        }
    }

    private static void report(String keyword, String change, Written writer, Problems problems) {
        boolean added = writer.having(keyword).isEmpty();
        problems.add(
                keyword.replaceAll("([A-Z])", "_$1").toUpperCase(Locale.ROOT) + "_" + (added ? "ADDED" : change),
                "/" + keyword,
                added
                        ? "The reader's schema has the keyword " + keyword + ", and the writer's schema does not"
                        : "The keyword " + keyword
                                + " of the reader's schema refuses values that the writer's schema may allow");
    }
}
