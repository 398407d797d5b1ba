/**
 * The {@code flotilla} command. Each noun of the command line has a subpackage, with one class per command that reads
 * arguments, calls the {@code client} module and prints.
 */
package io.flotilla.cli;
