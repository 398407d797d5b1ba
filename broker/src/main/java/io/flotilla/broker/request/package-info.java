/**
 * What a handler is and sees: its contract, its rights, the context of a request, and the table that routes to it. Also the clients by
 * which a broker sends requests to other brokers. The handlers live under {@code broker.api}, or with their feature.
 */
package io.flotilla.broker.request;
