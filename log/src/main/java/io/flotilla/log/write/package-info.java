/** The write path of a log: groups appends, writes them to segments, and orders rolls and truncations between them. */
package io.flotilla.log.write;
