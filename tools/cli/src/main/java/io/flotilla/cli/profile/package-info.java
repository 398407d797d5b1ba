/** {@code flotilla profile}: named addresses and client properties. */
package io.flotilla.cli.profile;
