package io.flotilla.broker.telemetry.store;

import io.flotilla.broker.telemetry.otlp.Point;
import io.flotilla.broker.telemetry.subscription.ClientIdentity;
import io.flotilla.wire.text.Uuids;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One series of a client, in Prometheus' syntax. Two that differ here also differ for Prometheus.
 *
 * @param family starts with {@code kafka_client_}, as none of the broker's own does, and ends with {@code _total} for counters alone, so
 *     that clients cannot disagree on its type
 * @param labels such as {@code partition="0",topic="orders"}; may be empty
 */
public record SeriesName(String family, String labels) implements Comparable<SeriesName> {
    private static final String PREFIX = "kafka_client_";
    private static final String KAFKA_DOMAIN = "org.apache.kafka.";
    private static final String COUNTER_SUFFIX = "_total";

    /** The labels that the broker or Prometheus sets, or that have a meaning for Prometheus. */
    private static final Set<String> RESERVED =
            Set.of("user", "client_id", "client_instance_id", "instance", "job", "le", "quantile");
    /** It may change with a rebalance, which would start each of the client's series again. */
    private static final String MEMBER_ID = "group_member_id";

    private static final Comparator<SeriesName> ORDER =
            Comparator.comparing(SeriesName::family).thenComparing(SeriesName::labels);

    /** Returns null if two attributes would get the same label. */
    static @Nullable SeriesName of(Point point) {
        SortedMap<String, String> labels = new TreeMap<>();
        for (Map.Entry<String, String> attribute : point.attributes().entrySet()) {
            String name = labelName(attribute.getKey());
            // For Prometheus an empty label is an absent one.
            boolean kept = !attribute.getValue().isEmpty() && !name.equals(MEMBER_ID);
            if (kept && labels.put(name, attribute.getValue()) != null) {
                return null;
            }
        }
        StringJoiner text = new StringJoiner(",");
        labels.forEach((name, value) -> text.add(label(name, value)));
        return new SeriesName(familyOf(point), text.toString());
    }

    /** The labels that name a client. */
    static String labelsOf(ClientIdentity client) {
        return label("client_id", client.names().clientId()) + "," + keyOf(client);
    }

    /** The labels that tell instances apart. With the user among them, nobody can write to the series of another user. */
    static String keyOf(ClientIdentity client) {
        return label("client_instance_id", Uuids.text(client.instanceId())) + ","
                + label("user", client.names().user());
    }

    static boolean isCounter(String family) {
        return family.endsWith(COUNTER_SUFFIX);
    }

    private static String familyOf(Point point) {
        String metric = point.metric();
        String name = PREFIX + word(metric.startsWith(KAFKA_DOMAIN) ? metric.substring(KAFKA_DOMAIN.length()) : metric);
        if (point.isMonotonic()) {
            return isCounter(name) ? name : name + COUNTER_SUFFIX;
        }
        return isCounter(name) ? name + "_value" : name;
    }

    private static String labelName(String key) {
        String name = word(key);
        boolean startsWithLetter = !name.isEmpty() && name.charAt(0) >= 'a';
        return startsWithLetter && !RESERVED.contains(name) ? name : "attribute_" + name;
    }

    /** Returns the text in lower-case ASCII letters, digits and underscores. */
    private static String word(String text) {
        char[] chars = text.toCharArray();
        for (int i = 0; i < chars.length; i++) {
            char c = chars[i];
            if (c >= 'A' && c <= 'Z') {
                chars[i] = Character.toLowerCase(c);
            } else if ((c < 'a' || c > 'z') && (c < '0' || c > '9')) {
                chars[i] = '_';
            }
        }
        return new String(chars);
    }

    private static String label(String name, String value) {
        StringBuilder text = new StringBuilder(name).append("=\"");
        value.codePoints().forEach(c -> {
            if (c == '\\' || c == '"') {
                text.append('\\').append((char) c);
            } else if (Character.isISOControl(c) || Character.getType(c) == Character.SURROGATE) {
                text.append('\uFFFD');
            } else {
                text.appendCodePoint(c);
            }
        });
        return text.append('"').toString();
    }

    @Override
    public int compareTo(SeriesName other) {
        return ORDER.compare(this, other);
    }
}
