/** The pages of connected clients and their metrics. */
@NullMarked
package io.flotilla.console.clients;

import org.jspecify.annotations.NullMarked;
