/** A person's OAuth login by the device flow, which a profile keeps. */
@NullMarked
package io.flotilla.cli.oauth;

import org.jspecify.annotations.NullMarked;
