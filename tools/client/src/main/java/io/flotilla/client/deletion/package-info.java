/** Trims and deletions of topics, and what they cost the groups that read them. */
@NullMarked
package io.flotilla.client.deletion;

import org.jspecify.annotations.NullMarked;
