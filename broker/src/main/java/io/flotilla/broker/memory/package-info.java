/**
 * The one plan for a broker's heap and direct memory. {@code Pool} lists the users, {@code MemoryPlan} divides the memory among them, and
 * each {@code MemoryPool} counts what one of them holds. The user decides what happens when its pool is full.
 */
@NullMarked
package io.flotilla.broker.memory;

import org.jspecify.annotations.NullMarked;
