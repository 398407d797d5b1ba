/** {@code flotilla client}. */
@NullMarked
package io.flotilla.cli.clients;

import org.jspecify.annotations.NullMarked;
