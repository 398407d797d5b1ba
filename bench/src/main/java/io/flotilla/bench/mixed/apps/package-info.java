/** The kinds of application that a seed draws. Each is an immutable description that can play itself. */
@NullMarked
package io.flotilla.bench.mixed.apps;

import org.jspecify.annotations.NullMarked;
