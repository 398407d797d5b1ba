/** The clients that are connected to a cluster, the metrics that they push, and the subscriptions that ask for those. */
@NullMarked
package io.flotilla.client.clients;

import org.jspecify.annotations.NullMarked;
