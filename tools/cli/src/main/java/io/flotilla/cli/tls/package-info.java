/** The keys of the command's own connections. */
@NullMarked
package io.flotilla.cli.tls;

import org.jspecify.annotations.NullMarked;
