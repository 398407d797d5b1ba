package io.flotilla.broker.coordinator;

import org.jspecify.annotations.NullMarked;

/**
 * The heap that a leading coordinator needs.
 *
 * @param bytes a lower bound unless the state is loaded
 * @param waiting whether it has dropped its state for lack of heap
 */
@NullMarked
public record HeapUse(long bytes, boolean loaded, boolean waiting) {}
