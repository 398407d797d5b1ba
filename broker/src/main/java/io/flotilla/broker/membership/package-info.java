/** Changes the members of a partition's Raft group, step by step, until they match its target assignment. */
package io.flotilla.broker.membership;
