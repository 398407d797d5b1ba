package io.flotilla.cli.access.dump;

import io.flotilla.cli.options.CommandException;
import io.flotilla.client.admin.StoredCredential;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Reads the output of {@code kafka-dump-log --cluster-metadata-decoder}, and replays it as a controller would: the newest snapshot,
 * then the log from that snapshot's end. A snapshot numbers its records from 0, so only its heading says where it belongs.
 */
@NullMarked
final class MetadataDump {
    private static final Pattern HEADING =
            Pattern.compile("(?:[Ss]tarting offset|(Snapshot) end offset):\\h+(\\d{1,18})|KRaft bootstrap snapshot");
    private static final Pattern RECORD = Pattern.compile("\\|\\h+offset:\\h+(\\d{1,18})\\h");
    private static final Pattern PAYLOAD = Pattern.compile("payload:\\h+(\\{\\h*\"type\":\\h*\"(\\w+)\")?");
    private static final String ALL_FILES = "dump all .checkpoint and .log files of __cluster_metadata-0";

    /** The dump of one snapshot or segment. */
    private static final class Section {
        /** The log offset at which a segment starts, or a snapshot ends. */
        final long position;

        /** By offset. All segments share one map. */
        final NavigableMap<Long, CredentialChange> changes;

        long nextOffset;
        boolean skipsOffsets;
        boolean hasFooter;

        Section(long position, long firstOffset, NavigableMap<Long, CredentialChange> changes) {
            this.position = position;
            this.nextOffset = firstOffset;
            this.changes = changes;
        }
    }

    private final List<Section> snapshots = new ArrayList<>();
    private final List<Section> segments = new ArrayList<>();
    private final NavigableMap<Long, CredentialChange> log = new TreeMap<>();
    private final NavigableSet<Long> transactionStarts = new TreeSet<>();
    private final List<Long> aborts = new ArrayList<>();
    private @Nullable Section current;
    private boolean lacksHeading;

    void startFile() {
        current = null;
    }

    boolean isEmpty() {
        return snapshots.isEmpty() && segments.isEmpty();
    }

    /**
     * Returns whether the line belongs to a dump.
     *
     * @throws IllegalArgumentException if it is a bad one
     */
    boolean accept(String line) {
        if (line.contains("baseOffset: ") && !line.contains("|")) {
            if (line.contains("isvalid: false")) {
                throw new IllegalArgumentException("the batch is corrupt; dump the metadata of another Kafka node");
            }
            return true;
        }
        Matcher record = RECORD.matcher(line);
        if (record.find()) {
            addRecord(Long.parseLong(record.group(1)), line);
            return true;
        }
        Matcher heading = HEADING.matcher(line);
        if (!heading.find()) {
            return false;
        }
        if (heading.group(2) == null) {
            current = addSnapshot(0);
        } else {
            long position = Long.parseLong(heading.group(2));
            current = heading.group(1) == null ? addSegment(position) : addSnapshot(position);
        }
        return true;
    }

    private Section addSnapshot(long end) {
        Section snapshot = new Section(end, 0, new TreeMap<>());
        snapshots.add(snapshot);
        return snapshot;
    }

    private Section addSegment(long start) {
        Section segment = new Section(start, start, log);
        segments.add(segment);
        return segment;
    }

    private void addRecord(long offset, String line) {
        if (current == null) {
            lacksHeading = true;
            current = addSegment(0);
        }
        Section section = current;
        if (offset < section.nextOffset || (lacksHeading && snapshots.size() + segments.size() > 1)) {
            throw new IllegalArgumentException(
                    "cannot order this record without the headings of snapshots and segments;"
                            + " give the unfiltered output of kafka-dump-log.sh");
        }
        section.skipsOffsets |= offset > section.nextOffset;
        section.nextOffset = offset + 1;
        Matcher payload = PAYLOAD.matcher(line);
        boolean hasPayload = payload.find();
        int end = line.lastIndexOf('}') + 1;
        if (!hasPayload && !line.contains("_RECORD") && (end > 0 || line.contains("controlType"))) {
            section.hasFooter |= line.contains("SnapshotFooter");
            return;
        }
        if (!hasPayload || payload.group(1) == null || end < payload.end()) {
            throw new IllegalArgumentException("the record is cut off or not decoded; run the kafka-dump-log.sh of the"
                    + " cluster's version with --cluster-metadata-decoder, and save its output with > FILE");
        }
        String json = line.substring(payload.start(1), end);
        switch (payload.group(2)) {
            case "USER_SCRAM_CREDENTIAL_RECORD" -> addChange(section, offset, CredentialChange.parse(json, false));
            case "REMOVE_USER_SCRAM_CREDENTIAL_RECORD" ->
                addChange(section, offset, CredentialChange.parse(json, true));
            case "BEGIN_TRANSACTION_RECORD" -> transactionStarts.add(offset);
            case "ABORT_TRANSACTION_RECORD" -> aborts.add(offset);
            default -> {}
        }
    }

    private static void addChange(Section section, long offset, CredentialChange change) {
        CredentialChange other = section.changes.put(offset, change);
        if (other != null && !other.equals(change)) {
            throw new IllegalArgumentException(
                    "another dump has a different record at this offset; give the files of one Kafka node");
        }
    }

    /**
     * Returns the credentials at the end of the log.
     *
     * @throws CommandException if a segment is missing that may have deleted one of them
     */
    Map<CredentialId, StoredCredential> replay(Consumer<String> warnings) {
        Map<CredentialId, StoredCredential> credentials = new HashMap<>();
        Section snapshot = snapshots.stream()
                .max(Comparator.comparingLong(each -> each.position))
                .orElse(null);
        long start = snapshot == null ? 0 : snapshot.position;
        boolean complete = logIsCompleteFrom(start);
        if (snapshot != null) {
            complete &= snapshot.hasFooter && !snapshot.skipsOffsets;
            snapshot.changes.values().forEach(change -> change.applyTo(credentials));
        }
        for (long abort : aborts) {
            Long begin = transactionStarts.floor(abort);
            if (begin != null) {
                log.subMap(begin, abort).clear();
            }
        }
        log.tailMap(start).values().forEach(change -> change.applyTo(credentials));
        if (!complete) {
            warnings.accept("the dump is filtered or partial, so it may lack users or keep deleted ones; " + ALL_FILES);
        }
        return credentials;
    }

    private boolean logIsCompleteFrom(long start) {
        segments.sort(Comparator.comparingLong(segment -> segment.position));
        boolean complete = !lacksHeading && segments.stream().anyMatch(segment -> segment.nextOffset >= start);
        boolean filtered = segments.stream().anyMatch(segment -> segment.skipsOffsets);
        long next = start;
        for (Section segment : segments) {
            if (segment.position > next) {
                // A filtered segment hides its end, and a gap before all known records cannot have deleted a known
                // user.
                if (!filtered && (next > 0 || !snapshots.isEmpty())) {
                    throw new CommandException("the dump lacks the offsets " + next + " to " + (segment.position - 1)
                            + ", so deleted users could return; " + ALL_FILES);
                }
                complete = false;
            }
            next = Math.max(next, segment.nextOffset);
        }
        return complete && !filtered;
    }
}
