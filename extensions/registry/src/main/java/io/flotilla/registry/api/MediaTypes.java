package io.flotilla.registry.api;

import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the headers {@code Accept} and {@code Content-Type}. */
final class MediaTypes {
    static final String DEFAULT = "application/vnd.schemaregistry.v1+json";

    /** The preferred one first. A form on a web page can send none of them. */
    private static final List<String> JSON =
            List.of(DEFAULT, "application/vnd.schemaregistry+json", "application/json");

    private static final Pattern WEIGHT = Pattern.compile("q=(\\d?\\.\\d{1,3}|\\d)\\.?");

    private MediaTypes() {}

    static boolean isReadable(String contentType) {
        String type = contentType.split(";", 2)[0].strip().toLowerCase(Locale.ROOT);
        return type.isEmpty() || JSON.contains(type) || type.equals("application/octet-stream");
    }

    /** Returns the type with the highest weight, a named one before a wildcard's; null if the client accepts none of ours. */
    static @Nullable String ofResponse(String accept) {
        // The server joins repeated headers with a semicolon.
        List<String> parts = List.of(accept.toLowerCase(Locale.ROOT).strip().split("[,;\\s]+", -1));
        String best = accept.isBlank() ? DEFAULT : null;
        double highest = 0;
        for (String type : JSON) {
            double weight = weight(parts, parts.indexOf(type));
            if (weight > highest) {
                best = type;
                highest = weight;
            }
        }
        for (int i = 0; i < parts.size(); i++) {
            String part = parts.get(i);
            if ((part.startsWith("*") || part.equals("application/*")) && weight(parts, i) > highest) {
                return JSON.stream()
                        .filter(type -> !parts.contains(type))
                        .findFirst()
                        .orElse(best);
            }
        }
        return best;
    }

    /** The weight among the parameters that follow a type; 0 for the index -1. */
    private static double weight(List<String> parts, int index) {
        if (index < 0) {
            return 0;
        }
        for (int i = index + 1;
                i < parts.size() && parts.get(i).contains("=") && !parts.get(i).startsWith("*");
                i++) {
            Matcher weight = WEIGHT.matcher(parts.get(i));
            if (weight.matches()) {
                return Double.parseDouble(weight.group(1));
            }
        }
        return 1;
    }
}
