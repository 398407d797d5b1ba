/** Recovery of one log at startup: replays the redo journal, scans the tail, and tells a torn write from corruption. */
package io.flotilla.log.recovery;
