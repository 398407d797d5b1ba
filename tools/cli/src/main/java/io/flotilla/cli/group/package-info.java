/** The commands for groups. */
package io.flotilla.cli.group;
