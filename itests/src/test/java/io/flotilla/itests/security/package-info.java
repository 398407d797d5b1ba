/** Listeners, TLS, SASL and ACLs with real clients. */
package io.flotilla.itests.security;
