/**
 * The path of a request: decoding, routing to its handler, limits, forwarding to the controller, and response order.
 * The handlers live in the packages under {@code broker.api}.
 */
package io.flotilla.broker.request;
