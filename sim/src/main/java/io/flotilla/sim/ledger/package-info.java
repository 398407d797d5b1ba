/** The test application by which simulations judge a recovery. It sees the brokers only through Kafka's protocol. */
@NullMarked
package io.flotilla.sim.ledger;

import org.jspecify.annotations.NullMarked;
