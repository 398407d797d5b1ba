/** The handlers for the membership, offsets and stored state of share groups. Fetching and acknowledging are in {@code api.share}. */
@NullMarked
package io.flotilla.broker.api.sharegroup;

import org.jspecify.annotations.NullMarked;
