package io.flotilla.broker.group;

import io.flotilla.broker.security.Principal;
import java.util.StringJoiner;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The log line of one seek, with the old offsets. It precedes the commit, so a coordinator's crash cannot lose them. */
@NullMarked
public final class SeekLog {
    private static final Logger LOG = LoggerFactory.getLogger(SeekLog.class);

    private final String groupId;
    private final Principal caller;
    private final StringJoiner steps = new StringJoiner(", ");

    public SeekLog(String groupId, Principal caller) {
        this.groupId = groupId;
        this.caller = caller;
    }

    /** Adds a partition; {@code from} is negative if the group has no offset in it. */
    public void add(String topic, int partition, long from, long to) {
        steps.add(topic + "-" + partition + " from " + (from < 0 ? "none" : from) + " to " + to);
    }

    public void write() {
        LOG.info("group {}: {} seeks {}", groupId, caller, steps);
    }
}
