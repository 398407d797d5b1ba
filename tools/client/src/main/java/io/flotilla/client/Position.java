package io.flotilla.client;

import java.time.Instant;
import org.jspecify.annotations.NullMarked;

/** A place in a partition, as users name it. {@code Offsets#at} turns it into offsets. */
@NullMarked
public sealed interface Position {
    /** The oldest record. */
    record Start() implements Position {}

    /** The next record to come. */
    record End() implements Position {}

    /** This offset, whether or not the partition has it. */
    record Offset(long offset) implements Position {}

    /** The first record whose timestamp is this time or later; the end if there is none. */
    record Time(Instant time) implements Position {}
}
