/**
 * What a replica may do after it has lost entries or votes. {@link io.flotilla.raft.trust.Trust} makes every decision, as a pure function.
 * {@code raft.core} reports events and findings to it, and carries out the results.
 */
package io.flotilla.raft.trust;
