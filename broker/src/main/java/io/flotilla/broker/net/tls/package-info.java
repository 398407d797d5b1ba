/** Loads keys and certificates for brokers and the command line, and turns them into the TLS engines of a listener. */
@NullMarked
package io.flotilla.broker.net.tls;

import org.jspecify.annotations.NullMarked;
