/** Decides what a registration, deletion or change of settings writes, or why it is refused. */
@NullMarked
package io.flotilla.registry.rules;

import org.jspecify.annotations.NullMarked;
