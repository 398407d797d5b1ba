package io.flotilla.cli.apply;

import java.util.Locale;

/** What can be pruned. */
enum Kind {
    TOPICS,
    SETTINGS,
    ACLS,
    QUOTAS;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
