/** Background work on stored logs: compaction, and scrubbing for corruption. Also the requests that compare, repair and force replicas. */
package io.flotilla.broker.maintenance;
