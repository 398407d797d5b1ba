/**
 * Authentication of clients: the SASL mechanisms and their messages, and the session of a connection. It knows no Kafka requests;
 * {@code broker.request} carries its tokens. No text that this package logs, audits or returns contains a password or a token.
 */
@NullMarked
package io.flotilla.broker.authn;

import org.jspecify.annotations.NullMarked;
