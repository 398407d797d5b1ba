/** Regular expressions that clients send, and the limits that make them safe to compile and match. */
@NullMarked
package io.flotilla.broker.regex;

import org.jspecify.annotations.NullMarked;
