/** Background work on stored logs: compaction, and scrubbing for corruption. */
package io.flotilla.broker.maintenance;
