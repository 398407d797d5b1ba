/** Connections between brokers: the handshake, Raft traffic, and requests from one broker to another. */
package io.flotilla.broker.peer;
