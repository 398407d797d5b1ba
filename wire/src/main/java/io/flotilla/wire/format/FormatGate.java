package io.flotilla.wire.format;

/**
 * Everything that waits for a format version, the level of {@code flotilla.version}, because an older broker would not understand it.
 * The version of a released gate never changes.
 */
public enum FormatGate {
    METADATA_SNAPSHOTS(2),
    FEATURE_LEVELS(2),
    IN_SYNC_REPORTS(2),
    TRANSACTIONS(2),
    SCRAM_USERS(2),
    ACLS(2),
    QUOTAS(2),
    LOWER_SETTING_MINIMUMS(2),

    BALANCER(3),
    GROUP_SETTINGS(3),
    LAG_PROBES(3),
    TIERED_STORAGE(3),

    ABORT_INDEX_FILES(4),
    PURGE_MARKS_FILE(4),
    CERTIFICATE_LOGINS(4),
    CLIENT_METRICS(4),
    DELETION_PROTECTION(4),
    LEADER_PREFERENCE(4),
    MIRRORING(4),
    PARSED_ACL_HOSTS(4),
    SCHEMA_REGISTRY(4),
    SCHEMA_VALIDATION(4),
    SETTINGS_OF_FORMAT_4(4),
    /** Warm-up tasks, static members and topology descriptions. */
    STREAMS_EXTENSIONS(4),

    DELAYED_OBJECT_DELETION(5),
    ICEBERG_TABLES(5),
    PARTITION_METADATA_CONFIGURATION(5),
    /** An older metadata leader would miss a group's denials in forwarded requests. */
    PRINCIPAL_GROUPS(5),
    RESERVED_TRANSACTION_PARTITIONS(5),
    /** Protobuf editions, and Avro schemas compared in their resolved form. */
    SCHEMA_EXTENSIONS(5),
    SETTINGS_OF_FORMAT_5(5),
    /** Links find the groups that have worked on both clusters. */
    SPLIT_MIRROR_GROUPS(5),
    STATE_BACKUPS(5),
    UNTIERED_BACKUPS(5),

    BROKER_STATUS(6),
    CLEANUP_PAUSE(6),
    DIRECTORY_COUNTERS(6),
    DYNAMIC_REPLICATION_FACTOR(6),
    FORCED_RECOVERY_RECORDS(6),
    /** Tables get columns for Connect's logical types and for the record's type, which an older broker cannot fill. */
    ICEBERG_TYPED_COLUMNS(6),
    /** An older metadata leader would open the mirrors of a held promotion. */
    HELD_PROMOTIONS(6),
    /** Both journal files exist, begin with a frame, and continue after the newest lap's last frame. */
    REQUIRED_REDO_JOURNAL(6),
    SETTINGS_OF_FORMAT_6(6),
    /** Retention asks every broker for the positions of groups. */
    READER_SURVEYS(6),
    /** Every leader spares the objects that undo lists and loans name, and every replica can download a rescued history. */
    UNDO_LISTS(6),
    /** Every leader keeps the objects of a superseded backup generation. */
    SUPERSEDED_GENERATIONS(6),

    /** Links store how far the way back to Kafka has come. */
    RETURN_STATUS(7),
    /** The redo journal grows with the load. An older broker reads all of it into its heap. */
    GROWING_REDO_JOURNAL(7),
    /** Every metadata leader authorizes dead-letter topics, so with ACLs no broker insists on the default prefix. */
    AUTHORIZED_DEAD_LETTERS(7),
    /** An older metadata leader changes no topic while {@code topic.rules} has a key that it does not know. */
    TOPIC_RULE_EXTENSIONS(7),
    /** Copied offsets have a safe offset, to which a failover rewinds their group. */
    SAFE_MIRROR_OFFSETS(8),
    /** The vote journal's frames have a checksum of their header, and end with a filler. */
    CHECKED_VOTE_FRAMES(8),
    /** The settings that format 8 added. */
    SETTINGS_OF_FORMAT_8(8),
    /** A manifest entry replaces a run of objects, and long lists of objects are saved in parts. */
    MERGED_OBJECTS(8),
    /** Links copy the start offsets of share groups, which an older coordinator would ignore. */
    MIRRORED_SHARE_GROUPS(8),
    /** A restore aborts the transactions whose markers were not saved, and saved offsets wait for the markers. */
    WHOLE_RESTORED_TRANSACTIONS(8),
    /** Every leader spares the objects of superseded histories, and the keys of revisions end with the broker's start time. */
    SUPERSEDED_HISTORIES(8),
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
    BUILT_IN_DEAD_LETTERS(9);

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
