/** Moves leadership between brokers: back to preferred replicas, and away from disks that are short of free space. */
package io.flotilla.broker.balance;
