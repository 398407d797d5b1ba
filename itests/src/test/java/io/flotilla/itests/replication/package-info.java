/** Failover, reassignment and membership of real brokers. */
package io.flotilla.itests.replication;
