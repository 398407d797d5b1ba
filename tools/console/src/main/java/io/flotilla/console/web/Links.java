package io.flotilla.console.web;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Builds and reads the console's URLs. */
public final class Links {
    private Links() {}

    public static String topic(String name) {
        return "/topics/" + encode(name);
    }

    public static String partition(String topic, int partition) {
        return topic(topic) + "/partitions/" + partition;
    }

    /** Takes a name such as {@code orders-0}. */
    public static String partition(String name) {
        int dash = name.lastIndexOf('-');
        return partition(name.substring(0, dash), Integer.parseInt(name.substring(dash + 1)));
    }

    /** The id goes into the query, because a path cannot hold ids such as {@code ..}. */
    public static String group(String id) {
        return "/group?id=" + encode(id);
    }

    /** Like {@link #group}, for a transactional id. */
    public static String deadLetters(String group) {
        return "/group/dead-letters?id=" + encode(group);
    }

    public static String transaction(String id) {
        return "/transaction?id=" + encode(id);
    }

    public static String broker(int id) {
        return "/brokers/" + id;
    }

    /** Makes a text safe as a path segment or a query value. */
    public static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    static String decode(String text) {
        try {
            return URLDecoder.decode(text, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw Refusal.badInput("The address or form has a % that two hex digits do not follow.");
        }
    }

    /** Reads a query or the body of a form. */
    static Map<String, List<String>> parameters(String encoded) {
        Map<String, List<String>> parameters = new LinkedHashMap<>();
        for (String pair : encoded.split("&", -1)) {
            String[] parts = pair.split("=", 2);
            if (parts.length == 2) {
                parameters
                        .computeIfAbsent(decode(parts[0]), name -> new ArrayList<>())
                        .add(decode(parts[1]));
            }
        }
        return parameters;
    }
}
