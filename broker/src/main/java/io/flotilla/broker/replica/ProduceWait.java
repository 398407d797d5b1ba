package io.flotilla.broker.replica;

import io.flotilla.wire.frame.ErrorCode;
import org.jspecify.annotations.NullMarked;

/** The wait of an appended batch. It counts toward {@link ReplicaView#heldBytes} from its creation to its end. */
@NullMarked
abstract class ProduceWait extends Waiters.Wait {
    private final ReplicaView replica;
    private final int bytes;
    private final boolean idempotent;

    /** @param idempotent whether a client sent the batch that retries it without loss, duplicates or reordering */
    ProduceWait(ReplicaView replica, int bytes, boolean idempotent) {
        this.replica = replica;
        this.bytes = bytes;
        this.idempotent = idempotent;
        replica.hold(bytes);
    }

    /** Gets {@code NONE} if the position has reached the target. */
    abstract void ended(ErrorCode error);

    @Override
    protected final void reached() {
        failed(ErrorCode.NONE);
    }

    @Override
    protected final void failed(ErrorCode error) {
        replica.hold(-bytes);
        ended(error);
    }

    @Override
    final boolean mayEndEarly() {
        return idempotent;
    }
}
