/** Segments and their files: names, batch headers, checks and repairs, and the state of the log that they form. */
package io.flotilla.log.segment;
