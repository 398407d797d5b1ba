/** The rights that requests need, as denials name them. */
@NullMarked
package io.flotilla.wire.acl;

import org.jspecify.annotations.NullMarked;
