/** The values that all other packages of the log share: identifiers, settings, results and exceptions. No I/O. */
package io.flotilla.log.model;
