/** The contract of a broker feature, and the lifecycle that the broker runs all features through. */
@NullMarked
package io.flotilla.broker.component;

import org.jspecify.annotations.NullMarked;
