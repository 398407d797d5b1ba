/** The pages that list, describe, seek and delete groups of every type. */
@NullMarked
package io.flotilla.console.groups;

import org.jspecify.annotations.NullMarked;
