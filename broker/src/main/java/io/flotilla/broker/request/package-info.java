/**
 * What a handler is and sees: its contract, its rights, the context of a request, and the table that routes to it. The handlers live in the
 * packages under {@code broker.api}.
 */
package io.flotilla.broker.request;
