package io.flotilla.client.groups;

import io.flotilla.client.ClientException;
import io.flotilla.client.records.Fetcher;
import org.jspecify.annotations.NullMarked;

/** Reads records as a member of a group. Failures are {@link ClientException}s. For one thread. */
@NullMarked
public interface GroupReader extends AutoCloseable {
    /** Joins the group, unless this is a member already. */
    void ensureJoined();

    /** Hands over the next records. Calling it again tells the group that the earlier ones are done. */
    void poll(Fetcher.RecordHandler handler);

    /** Keeps the membership alive while the caller is busy with the records of a poll. */
    void stayAlive();

    /** Tells the group that all records so far are done. */
    void commit();

    /** Leaves the group. Other members get the records that were not committed. */
    @Override
    void close();
}
