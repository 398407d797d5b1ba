/** The web console: assembles the HTTP server, the guards and the pages from a broker's properties. */
@NullMarked
package io.flotilla.console;

import org.jspecify.annotations.NullMarked;
