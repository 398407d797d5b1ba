/** What an action would delete or skip, in the words that the commands and the console show before they ask. */
@NullMarked
package io.flotilla.client.preview;

import org.jspecify.annotations.NullMarked;
