package io.flotilla.broker.request;

import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;

/** The records of a connection's running fetch. Fetches that run together would otherwise all find the memory free. Thread-safe. */
@NullMarked
final class HeldRecords implements FetchMemory {
    private final UnsentResponses unsent;
    private final ClientBacklogs backlogs;
    private final AtomicLong held = new AtomicLong();

    HeldRecords(UnsentResponses unsent, ClientBacklogs backlogs) {
        this.unsent = unsent;
        this.backlogs = backlogs;
    }

    @Override
    public boolean isExhausted() {
        return backlogs.isFull();
    }

    @Override
    public int getAsInt() {
        return unsent.getAsInt();
    }

    @Override
    public void hold(int bytes) {
        held.addAndGet(bytes);
        unsent.add(bytes);
    }

    void release() {
        if (held.get() > 0) {
            unsent.add(-held.getAndSet(0));
        }
    }
}
