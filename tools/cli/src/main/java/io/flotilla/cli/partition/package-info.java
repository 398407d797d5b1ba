/** The commands for partitions and for a replica's files. */
package io.flotilla.cli.partition;
