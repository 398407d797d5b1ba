package io.flotilla.cli.apply;

import java.util.Locale;

/** What can be pruned. */
enum Kind {
    TOPICS,
    SETTINGS,
    ACLS,
    QUOTAS,
    /** Their settings; never a group or its offsets. */
    GROUPS;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
