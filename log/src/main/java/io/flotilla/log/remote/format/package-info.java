/** The format of an object with records: how to write one from segment files, and how to read and check it. See docs/internals/tiered-formats.md. */
@NullMarked
package io.flotilla.log.remote.format;

import org.jspecify.annotations.NullMarked;
