/** Connections to brokers: sockets, TLS, SASL, requests with retries, and which brokers get them. */
package io.flotilla.client.connection;
