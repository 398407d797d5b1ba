/** The REST API: logins, rights, routes and JSON. */
@NullMarked
package io.flotilla.registry.api;

import org.jspecify.annotations.NullMarked;
