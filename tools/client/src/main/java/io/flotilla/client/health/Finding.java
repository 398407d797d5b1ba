package io.flotilla.client.health;

import io.flotilla.client.admin.ClusterSplit;
import java.util.List;

/**
 * One thing that an operator should know about a cluster.
 *
 * @param message what is the matter, in a sentence without a full stop
 * @param partitions those concerned, such as {@code orders-0}; may be empty
 * @param advice what to do; empty if nothing
 */
public record Finding(Kind kind, String message, List<String> partitions, String advice) {
    /** How much a finding matters, in rising order. */
    public enum Severity {
        /** Advice, planned work or an unmet preference. The cluster stays healthy, and the exit code 0. */
        INFO,
        /** Clients are served, with less margin than planned. */
        WARNING,
        /** Some clients cannot read or write. */
        CRITICAL
    }

    /** What a finding is about. Scripts match these names, so they never change. */
    public enum Kind {
        CLUSTER_SPLIT(Severity.CRITICAL, ClusterSplit.ADVICE),
        METADATA_LEADERLESS(
                Severity.CRITICAL,
                "Start a majority of the metadata voters. If they are lost, see docs/operate/recovery.md."),
        LEADERLESS(Severity.CRITICAL, Kind.EXPLAIN),
        BELOW_MIN_IN_SYNC(Severity.CRITICAL, Kind.EXPLAIN),
        RECORDS_CORRUPT(Severity.CRITICAL, Kind.EXPLAIN),
        TIERED_RECORDS_LOST(
                Severity.CRITICAL,
                "Put the objects back from a copy of the bucket, or give up the records with `flotilla topic trim`. "
                        + Kind.CHECK_BUCKET),
        DISK_FULL(Severity.CRITICAL, "Free space, shorten retention or add a broker."),
        COORDINATOR_WAITING(Severity.CRITICAL, ""),
        COORDINATOR_FULL(Severity.CRITICAL, ""),
        BROKER_DOWN(Severity.WARNING, "Start it."),
        FOREIGN_BROKER(Severity.WARNING, ClusterSplit.ADVICE),
        BROKER_CUT_OFF(Severity.WARNING, Kind.CHECK_NETWORK),
        LINK_BROKEN(Severity.WARNING, Kind.CHECK_NETWORK),
        BROKER_UNFIT(
                Severity.WARNING, "Fit brokers lead in its place where they can; see docs/operate/troubleshooting.md."),
        CLOCK_SKEW(Severity.WARNING, "Correct the clock, and check NTP on all brokers. No restart is needed."),
        UNDER_REPLICATED(Severity.WARNING, Kind.EXPLAIN),
        REPLICAS_STOPPED(Severity.WARNING, Kind.EXPLAIN),
        REPLICAS_DIVERGED(
                Severity.WARNING,
                "To undo a restore, put all original volumes back. `flotilla partition recover --all` shows both histories; see docs/operate/undo-restore.md."),
        METADATA_DIFFERS(
                Severity.WARNING,
                "These brokers may have different topics, settings and ACLs; see docs/operate/troubleshooting.md#the-cluster-metadata-differs."),
        DISK_FAILED(Severity.WARNING, "Replace the disk and restart the broker; see docs/operate/recovery.md."),
        DISK_FILLING(Severity.WARNING, "Free space, shorten retention or add a broker."),
        DISK_MOVE_FAILING(
                Severity.WARNING,
                "Check its space and inodes with `df` and `df -i`, or name it in cordoned.log.dirs. The balancer retries with a growing delay."),
        DISK_SLOW(
                Severity.WARNING, "Other brokers lead until it keeps up. Check the volume's limits and burst credits."),
        CLEANUP_PAUSED(
                Severity.WARNING,
                "Check the topics' settings, and then run `flotilla cluster config unset log.cleanup.paused`."),
        MEMORY_FULL(Severity.WARNING, ""),
        MEMORY_FILLING(Severity.WARNING, ""),
        COORDINATOR_FILLING(Severity.WARNING, ""),
        REGISTRY_FILLING(Severity.WARNING, ""),
        CERTIFICATE_EXPIRED(Severity.CRITICAL, Kind.RENEW),
        CERTIFICATE_EXPIRING(Severity.WARNING, Kind.RENEW),
        CERTIFICATE_RENEWAL_DUE(Severity.INFO, Kind.RENEW),
        CERTIFICATE_UNUSABLE(
                Severity.WARNING, "Repair the files. The broker keeps its old certificate, but cannot restart."),
        CERTIFICATE_UNTRUSTED(
                Severity.WARNING, "Add the authority to every broker's trust store; see docs/operate/tls.md."),
        CODEC_UNAVAILABLE(
                Severity.WARNING,
                "Restart it with -Djava.io.tmpdir=DIR in FLOTILLA_OPTS, for a directory that allows execution."),
        CONNECTIONS_FULL(
                Severity.WARNING,
                "Find the client with `flotilla client list`, or raise the limit with `flotilla cluster config set`."),
        STORE_UNREACHABLE(
                Severity.WARNING,
                "Uploads and reads of old records wait, and the disks fill meanwhile; see docs/operate/tiered-storage.md."),
        STORE_CREDENTIAL_EXPIRING(Severity.WARNING, "Give the brokers a new one, and restart them one at a time."),
        BACKUP_LOST(Severity.WARNING, "A restore would be incomplete. " + Kind.CHECK_BUCKET),
        BACKUP_FAILING(Severity.WARNING, "The brokers keep retrying. `flotilla backup status` lists every topic."),
        BACKUP_BEHIND(Severity.WARNING, "Look for a slow store or an open transaction; see `flotilla backup status`."),
        BACKUP_CUT_OLD(
                Severity.WARNING,
                "End that transaction, or repair that partition; `flotilla backup status` shows the progress."),
        BACKUP_STOPPED(
                Severity.WARNING,
                "Check log.backup.enable on every broker, or set the topic's backup.enable: true continues the backup, and false deletes it."),
        TRANSACTION_STUCK(
                Severity.WARNING, "End it with `flotilla transaction abort`; see docs/develop/transactions.md."),
        GROUP_PAUSED(Severity.INFO, "Its lag grows until you run `flotilla group resume`."),
        GROUP_LOST_RECORDS(
                Severity.INFO,
                "`flotilla group explain GROUP` prints the seek that saves the kept records, and the restore of deleted ones that the object store still has."),
        QUEUE_BLOCKED(
                Severity.WARNING,
                "Deliveries stop once dead letters hold all locks. Remove the cause, or choose another dead-letter topic; see docs/develop/queues.md."),
        JOBS_FAILED(
                Severity.WARNING,
                "`flotilla group list --dead-letters` lists them. Fix the workers and run `flotilla group redrive GROUP`, or discard the jobs; see docs/develop/queues.md."),
        MIRROR_STOPPED(
                Severity.WARNING,
                "`flotilla mirror status` says why. Fail over or copy again; see docs/operate/mirroring.md."),
        MIRROR_SOURCE_UNAVAILABLE(Severity.WARNING, "`flotilla mirror status` says why. The brokers keep retrying."),
        MIRROR_LINK_FAILING(
                Severity.WARNING,
                "New topics, settings and group offsets wait. Fix the cause, or delete a link that is no longer needed."),
        MIRROR_SOURCE_IN_USE(
                Severity.WARNING, "Move the source's clients, and then delete the link; see docs/start/migration.md."),
        MIRROR_SOURCE_OPEN(
                Severity.WARNING,
                "Grant the link's user ALTER_CONFIGS on them at the source, or stop their producers there. Keep the link; `flotilla mirror status` has the source's answer."),
        TOPIC_CLOSED(
                Severity.WARNING,
                "Move the clients to the standby and mirror back, or run `flotilla mirror reopen`; see docs/operate/standby.md."),
        MIRROR_GROUP_SPLIT(Severity.WARNING, "They repeat or skip records. `flotilla mirror status` says what to do."),
        MIRROR_INCOMPLETE(Severity.WARNING, "A failover would lack them. `flotilla mirror status` says what to do."),
        MIRROR_CUT_MISSING(Severity.WARNING, "`flotilla mirror status` says what the link waits for."),
        MIRROR_RETURN_BEHIND(
                Severity.WARNING,
                "Fix the cause and keep `flotilla mirror return --follow` running, or stay here with `flotilla mirror end-trial NAME`."),
        TABLE_DELAYED(
                Severity.WARNING,
                "The brokers keep retrying. Retention waits up to iceberg.hold.ms and iceberg.hold.bytes; see docs/develop/iceberg.md."),
        TABLE_GAP(
                Severity.WARNING,
                "The table continues after the gap, and the broker's log names the offsets. This finding ends after a day."),
        TABLE_ERROR_ROWS(
                Severity.WARNING,
                "Fix the producer or the schema; see docs/reference/iceberg-tables.md. This finding ends after an hour."),
        TABLE_UPKEEP_DELAYED(
                Severity.WARNING, "Rows still arrive, and the brokers keep retrying; see docs/develop/iceberg.md."),
        BROKER_BLOCKED(Severity.WARNING, "See docs/operate/balancing.md."),
        NOT_CHECKED(Severity.WARNING, "Try again. The check must reach every broker and describe every topic."),
        DECOMMISSIONING(Severity.INFO, "Follow it with `flotilla broker decommission ID --wait`."),
        RESTORED_FROM_SNAPSHOTS(
                Severity.INFO,
                "Transactions between the snapshots may be partial: check your applications' data. Restart the clients that kept"
                        + " running, because new records reuse the lost offsets. The brokers' logs name each partition's offset;"
                        + " see docs/operate/recovery.md."),
        FEATURE_UPGRADES_OFF(
                Severity.INFO,
                "Remove it once you need no rollback. It keeps the features of newer formats off, and a cluster restored with it"
                        + " at format version 8; see docs/operate/upgrades.md."),
        BROKER_RECOVERING(Severity.INFO, ""),
        MAINTENANCE(Severity.INFO, "End it with `flotilla broker maintenance ID off`."),
        DISK_CORDONED(
                Severity.INFO,
                "Remove it from cordoned.log.dirs once it may take replicas again; see docs/operate/operations.md."),
        DISK_FORECAST(Severity.INFO, "Unless retention begins to delete by then, shorten it or add space."),
        REPAIR_LACKS_SPACE(
                Severity.INFO,
                "Add space or a broker, shorten retention, or raise replica.rebalance.disk.ceiling.percent; see docs/operate/balancing.md."),
        TOPIC_RULE_OVER_SIZE(
                Severity.INFO,
                "Look for large compacted topics and segments with `flotilla topic list`, or raise the total; see docs/operate/teams.md."),
        STRAY_LOGS(Severity.INFO, ""),
        STORE_LOST_OBJECTS(Severity.INFO, "Brokers save again what they still have. " + Kind.CHECK_BUCKET),
        STORE_REFUSES_DELETIONS(
                Severity.INFO,
                "Brokers retry at each sweep. Unless the bucket is immutable on purpose, check its holds, leases and permissions."),
        HISTORY_SUPERSEDED(Severity.INFO, "Uploads continue. See docs/operate/backups.md."),
        TOPIC_ONLY_IN_STORE(
                Severity.INFO, "A restored tiered topic still reads those objects. See docs/operate/backups.md."),
        MIRROR_PAUSED(Severity.INFO, "Continue with `flotilla mirror resume NAME`."),
        DEPENDS_ON_ONE_BROKER(Severity.INFO, "`flotilla cluster replicate` shows the remedy."),
        DEPENDS_ON_ONE_RACK(Severity.INFO, "`flotilla cluster replicate` shows the remedy."),
        LEADER_PREFERENCE_UNMET(Severity.INFO, "Other racks lead meanwhile; see docs/operate/balancing.md."),
        MOVING(Severity.INFO, "");

        private static final String RENEW =
                "Replace its file; the broker loads it without a restart. See docs/operate/tls.md.";
        private static final String CHECK_NETWORK =
                "Check firewalls, routes, DNS and certificates. The brokers' logs say why there is `No link to` a peer.";
        private static final String CHECK_BUCKET = "Check the bucket's lifecycle rules; see docs/operate/backups.md.";
        private static final String EXPLAIN = "`flotilla partition explain TOPIC-N` says why.";

        private final Severity severity;
        private final String advice;

        Kind(Severity severity, String advice) {
            this.severity = severity;
            this.advice = advice;
        }

        public Severity severity() {
            return severity;
        }

        /** What to do, unless a finding knows better; empty if nothing. */
        public String advice() {
            return advice;
        }
    }

    /** Creates a finding about no partition in particular. */
    public Finding(Kind kind, String message) {
        this(kind, message, List.of());
    }

    /** Creates a finding with the advice of its kind. */
    public Finding(Kind kind, String message, List<String> partitions) {
        this(kind, message, partitions, kind.advice());
    }

    public Severity severity() {
        return kind.severity();
    }
}
