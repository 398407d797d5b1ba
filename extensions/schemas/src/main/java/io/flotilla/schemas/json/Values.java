package io.flotilla.schemas.json;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigDecimal;
import java.util.Map;

/** JSON Schema's equality and arithmetic, exact and paid for from a budget. */
final class Values {
    private Values() {}

    /** Equal values, such as 1 and 1.0, have equal keys. Strings, unlike trees, keep a hash set fast when a sender makes their hashes collide. */
    static String key(JsonNode value, Budget budget) {
        StringBuilder key = new StringBuilder();
        append(value, key, budget);
        return key.toString();
    }

    static boolean isMultiple(BigDecimal number, BigDecimal divisor, Budget budget) {
        budget.spend(cost(number) + cost(divisor));
        int scale = Math.max(number.scale(), divisor.scale());
        return divisor.signum() == 0
                || number.setScale(scale)
                                .unscaledValue()
                                .remainder(divisor.setScale(scale).unscaledValue())
                                .signum()
                        == 0;
    }

    static long cost(BigDecimal number) {
        long digits = number.precision() + Math.abs((long) number.scale());
        return 1 + digits * digits / 1000;
    }

    private static void append(JsonNode value, StringBuilder key, Budget budget) {
        budget.spend(1);
        if (value.isNumber()) {
            budget.spend(cost(value.decimalValue()));
            key.append(value.decimalValue().stripTrailingZeros());
        } else if (value.isTextual()) {
            append(value.textValue(), key, budget);
        } else if (value.isArray()) {
            key.append('[');
            value.forEach(item -> append(item, key, budget));
            key.append(']');
        } else if (value.isObject()) {
            key.append('{');
            value.propertyStream().sorted(Map.Entry.comparingByKey()).forEach(member -> {
                append(member.getKey(), key, budget);
                append(member.getValue(), key, budget);
            });
            key.append('}');
        } else {
            key.append(value.asText());
        }
        key.append(',');
    }

    private static void append(String text, StringBuilder key, Budget budget) {
        budget.spend(text.length() / 32);
        key.append('"').append(text.length()).append(':').append(text);
    }
}
