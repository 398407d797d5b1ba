/** A replica: one Raft group, its log, and the requests that wait for either. Also the shards that own replicas. */
package io.flotilla.broker.replica;
