/** The workload {@code mixed}: draws applications from a seed, plays them on real brokers, and judges the result. */
@NullMarked
package io.flotilla.bench.mixed;

import org.jspecify.annotations.NullMarked;
