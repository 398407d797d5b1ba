/** Connections to brokers: sockets, TLS, SASL, and requests with retries. */
package io.flotilla.client.connection;
