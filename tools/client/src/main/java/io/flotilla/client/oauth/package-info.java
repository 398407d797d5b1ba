/** Gets tokens from an OAuth issuer, for the command and the console. Brokers verify them. */
@NullMarked
package io.flotilla.client.oauth;

import org.jspecify.annotations.NullMarked;
