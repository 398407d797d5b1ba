/** Certificates for local clusters and tests. */
@NullMarked
package io.flotilla.cli.tls;

import org.jspecify.annotations.NullMarked;
