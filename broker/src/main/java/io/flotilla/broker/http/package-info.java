/** Serves metrics and health over HTTP, on threads that nothing else in the broker depends on. */
@NullMarked
package io.flotilla.broker.http;

import org.jspecify.annotations.NullMarked;
