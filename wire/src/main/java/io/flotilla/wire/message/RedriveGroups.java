package io.flotilla.wire.message;

import java.util.stream.Stream;

/**
 * Names the consumer groups whose offsets say which dead letters a redrive has sent. Brokers never expire these offsets, because the
 * next redrive would send the letters again.
 */
public final class RedriveGroups {
    /** A suffix, so that an ACL on a prefix of the share group covers this group too. */
    private static final String SUFFIX = ".flotilla-redrive";

    private RedriveGroups() {}

    public static String of(String shareGroup) {
        return shareGroup + SUFFIX;
    }

    /** Returns the share group of a group that this class {@linkplain #includes includes}. */
    public static String shareGroupOf(String group) {
        return group.substring(0, group.length() - SUFFIX.length());
    }

    /** Returns a group's id, and that of its share group if this class {@linkplain #includes includes} it. */
    public static Stream<String> withShareGroup(String group) {
        return includes(group) ? Stream.of(group, shareGroupOf(group)) : Stream.of(group);
    }

    public static boolean includes(String group) {
        return group.endsWith(SUFFIX);
    }
}
