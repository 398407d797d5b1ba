/** The console as a client of an OpenID Connect issuer: the authorization code flow with PKCE, and the renewal of tokens. */
@NullMarked
package io.flotilla.console.oidc;

import org.jspecify.annotations.NullMarked;
