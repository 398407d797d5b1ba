/** The commands for users, ACLs and quotas. */
package io.flotilla.cli.access;
