/** The commands for transactions. */
package io.flotilla.cli.transaction;
