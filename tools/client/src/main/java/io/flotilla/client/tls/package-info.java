/** Certificates for local clusters and tests. */
@NullMarked
package io.flotilla.client.tls;

import org.jspecify.annotations.NullMarked;
