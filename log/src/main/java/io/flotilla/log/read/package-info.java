/** Reads from a log: by offset, index or timestamp, from the tail in memory or from segment files. */
package io.flotilla.log.read;
