package io.flotilla.wire.message;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * A topic in which brokers keep the failed jobs of one topic and one share group. {@code __dlq.TOPIC..GROUP} has copies of the jobs that
 * ran out of deliveries, and {@code __rej.TOPIC..GROUP} points to the rejected ones. The name is all that ties it to the two, so its form
 * must never change.
 *
 * @param source the topic that the jobs came from
 * @param group the group's id, or the short form that {@link #of} gives an id that does not fit
 * @param rejected whether it is the topic for rejected jobs
 */
@NullMarked
public record BuiltInDeadLetterTopic(String source, String group, boolean rejected) {
    private static final String PREFIX = "__dlq.";

    /** As long as the other prefix, so that a group's id has the same form in both names. */
    public static final String REJECTED_PREFIX = "__rej.";

    /** An encoded group id neither contains this nor starts with a dot, so the last one in a name ends the source. */
    private static final String SEPARATOR = "..";

    /** Precedes the two hex digits of a byte that a topic name cannot hold. */
    private static final char ESCAPE = '_';

    private static final int MAX_NAME_LENGTH = 249;

    private static final Pattern SHORT_FORM = Pattern.compile("~[0-9a-f]{32}\\z");

    /** Creates the topic for jobs that ran out of deliveries. */
    public BuiltInDeadLetterTopic(String source, String group) {
        this(source, group, false);
    }

    /**
     * Returns a group's topic for jobs that ran out of deliveries. An id that does not fit is cut, and gets a tilde and its hash. So does one that looks like that
     * result, so that no two groups share a topic. The name is still too long if the source leaves no room for the hash.
     */
    public static BuiltInDeadLetterTopic of(String source, String groupId) {
        var topic = new BuiltInDeadLetterTopic(source, groupId);
        if (topic.fits() && !SHORT_FORM.matcher(groupId).find()) {
            return topic;
        }
        String hash = "~"
                + UUID.nameUUIDFromBytes(groupId.getBytes(StandardCharsets.UTF_8))
                        .toString()
                        .replace("-", "");
        int[] start = groupId.codePoints().limit(MAX_NAME_LENGTH).toArray();
        int kept = start.length;
        do {
            topic = new BuiltInDeadLetterTopic(source, new String(start, 0, kept) + hash);
        } while (!topic.fits() && kept-- > 0);
        return topic;
    }

    /** Returns the same source's and group's topic for rejected jobs. */
    public BuiltInDeadLetterTopic ofRejected() {
        return new BuiltInDeadLetterTopic(source, group, true);
    }

    public boolean isOf(String groupId) {
        return group.equals(of(source, groupId).group);
    }

    /** Whether brokers accept a name of this length. */
    public boolean fits() {
        return name().length() <= MAX_NAME_LENGTH;
    }

    /** Returns nothing for the name of any other topic. */
    public static Optional<BuiltInDeadLetterTopic> parse(String name) {
        boolean rejected = name.startsWith(REJECTED_PREFIX);
        int separator = rejected || name.startsWith(PREFIX) ? name.lastIndexOf(SEPARATOR) : -1;
        if (separator <= PREFIX.length()) {
            return Optional.empty();
        }
        return decode(name.substring(separator + SEPARATOR.length()))
                .map(group -> new BuiltInDeadLetterTopic(name.substring(PREFIX.length(), separator), group, rejected))
                .filter(topic -> !topic.group.isEmpty() && topic.name().equals(name));
    }

    public static boolean includes(String name) {
        return parse(name).isPresent();
    }

    /** Returns the source of a built-in dead-letter topic, and the name itself for any other topic. */
    public static String sourceOrSelf(String name) {
        return parse(name).map(topic -> sourceOrSelf(topic.source)).orElse(name);
    }

    /** Returns how the names of a source's built-in dead-letter topics start. Other names may start alike. */
    public static List<String> prefixesOf(String source) {
        return List.of(PREFIX + source + SEPARATOR, REJECTED_PREFIX + source + SEPARATOR);
    }

    /** Returns the topic's name, which may exceed the length that brokers accept. */
    public String name() {
        StringBuilder name = new StringBuilder((rejected ? REJECTED_PREFIX : PREFIX) + source + SEPARATOR);
        for (byte each : group.getBytes(StandardCharsets.UTF_8)) {
            boolean plain = each == '.'
                    ? name.charAt(name.length() - 1) != '.'
                    : each == '-' || (each > 0 && Character.isLetterOrDigit(each));
            if (plain) {
                name.append((char) each);
            } else {
                name.append(ESCAPE).append(HexFormat.of().toHexDigits(each));
            }
        }
        return name.toString();
    }

    private static Optional<String> decode(String encoded) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        int at = 0;
        while (at < encoded.length()) {
            if (encoded.charAt(at) != ESCAPE) {
                bytes.write(encoded.charAt(at++));
            } else if (at + 2 < encoded.length()
                    && HexFormat.isHexDigit(encoded.charAt(at + 1))
                    && HexFormat.isHexDigit(encoded.charAt(at + 2))) {
                bytes.write(HexFormat.fromHexDigits(encoded, at + 1, at + 3));
                at += 3;
            } else {
                return Optional.empty();
            }
        }
        return Optional.of(bytes.toString(StandardCharsets.UTF_8));
    }
}
