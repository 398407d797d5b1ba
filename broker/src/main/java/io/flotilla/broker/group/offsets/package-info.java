/** Committed offsets, and those that wait for the end of a transaction. */
package io.flotilla.broker.group.offsets;
