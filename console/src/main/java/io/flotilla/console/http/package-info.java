/** The console's HTTP server on Netty, with its limits. It knows nothing of pages, sessions or the cluster. */
@NullMarked
package io.flotilla.console.http;

import org.jspecify.annotations.NullMarked;
