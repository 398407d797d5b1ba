/** Gets tokens from an OAuth issuer, for mirror links, the command and the console. {@code authn.jwt} verifies them. */
@NullMarked
package io.flotilla.broker.oauth;

import org.jspecify.annotations.NullMarked;
