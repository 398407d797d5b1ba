/** Netty's side of the network and scheduler ports: sockets, framing, flushes and event loops. */
package io.flotilla.broker.net;
