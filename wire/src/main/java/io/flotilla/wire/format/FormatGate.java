package io.flotilla.wire.format;

/**
 * Everything that waits for a format version, the level of {@code flotilla.version}, because an older broker would not understand it.
 * The version of a released gate never changes.
 */
public enum FormatGate {
    /** Every broker lists the positions of readers without a group. */
    FETCH_POSITIONS(9),
    /** Every broker takes part in cuts, and ends a download at the end offset of its base. */
    TRANSACTION_CUTS(9),
    /** Links remember the topics to close at a lost source, and every leader refuses writes to a closed topic. */
    CLOSED_TOPICS(9),
    /** The metadata and the object store's mark share a token, which an older metadata leader would drop. */
    STORE_TOKENS(9),
    /** An older broker cannot read {@code max.connections.per.ip=0}. */
    ZERO_CONNECTIONS_PER_IP(9),
    /** Every broker gives a built-in dead-letter topic the ACLs of its source, and hides it from pattern subscribers. */
    BUILT_IN_DEAD_LETTERS(9),
    /** Every broker knows the topic for rejected jobs, derives both built-in topics' settings, and searches their letters. */
    LETTERS_FOLLOW_JOBS(10),
    /** Coordinators store where each group starts in a topic, and tell the leaders of a queue's partitions. */
    GROUP_STARTS(10),
    /** Every broker keeps a credential's login epoch, and closes the connections of earlier ones. */
    LOGIN_EPOCHS(10),
    /** Cuts have packed offsets and stay for the delete delay, and every undo list records what it has forgotten. */
    CUT_HISTORY(10),
    /** Sources take cuts for links, and every replica of a mirror holds its records until a cut releases them. */
    MIRROR_CUTS(10);

    /** The oldest format version that a broker writes or speaks: the previous release's. Older data has readers and one migration. */
    public static final int FLOOR = 8;

    private final int since;

    FormatGate(int since) {
        this.since = since;
    }

    /** Returns the first format version at which the gate is open. */
    public int since() {
        return since;
    }

    public boolean isOpenAt(int formatVersion) {
        return formatVersion >= since;
    }
}
