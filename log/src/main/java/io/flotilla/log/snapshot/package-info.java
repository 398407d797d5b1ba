/**
 * The snapshot of a log at an index, and its file format. A snapshot holds the state that replay would rebuild, never
 * records.
 */
package io.flotilla.log.snapshot;
