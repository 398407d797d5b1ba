/** The HTTP server of the metrics, the console and the schema registry, on Netty, with its limits. It knows nothing of pages, sessions or the cluster. */
@NullMarked
package io.flotilla.broker.http.server;

import org.jspecify.annotations.NullMarked;
