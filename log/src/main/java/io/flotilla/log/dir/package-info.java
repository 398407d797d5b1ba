/**
 * A log directory: its identity, its open logs, its recovery at startup, its free space, and moves of logs out of it.
 */
package io.flotilla.log.dir;
