/** Shares threads between kinds of work, for the log and the broker. */
package io.flotilla.log.concurrent;
