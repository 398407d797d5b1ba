/** Verifies the signatures of an issuer's tokens, for the listeners and the console. */
@NullMarked
package io.flotilla.broker.authn.jwt;

import org.jspecify.annotations.NullMarked;
