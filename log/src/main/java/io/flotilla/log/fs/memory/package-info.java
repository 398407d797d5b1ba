/** A file system in memory that models what survives a power loss. The simulator and tests run on it. */
package io.flotilla.log.fs.memory;
