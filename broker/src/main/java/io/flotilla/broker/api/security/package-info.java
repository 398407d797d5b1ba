/** Handlers of authentication and authorization. */
package io.flotilla.broker.api.security;
