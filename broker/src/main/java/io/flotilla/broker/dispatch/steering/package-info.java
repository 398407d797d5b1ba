/** Sends clients to the other brokers while this one starts, stops or is in a minority. */
@NullMarked
package io.flotilla.broker.dispatch.steering;

import org.jspecify.annotations.NullMarked;
