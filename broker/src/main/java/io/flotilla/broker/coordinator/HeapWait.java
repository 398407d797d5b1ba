package io.flotilla.broker.coordinator;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * A coordinator that dropped its state, because the state does not fit the heap. Its log is intact.
 *
 * @param neededBytes the most that it held before it gave up; the whole state may be larger
 * @param holders the largest holders in the part that it had loaded
 */
@NullMarked
public record HeapWait(long neededBytes, List<Holder> holders) {}
