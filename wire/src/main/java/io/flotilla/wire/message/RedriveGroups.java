package io.flotilla.wire.message;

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

    public static boolean includes(String group) {
        return group.endsWith(SUFFIX);
    }
}
