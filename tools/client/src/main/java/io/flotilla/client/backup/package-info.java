/** Asks the brokers what they have saved to the object store, and has them check it. */
@NullMarked
package io.flotilla.client.backup;

import org.jspecify.annotations.NullMarked;
