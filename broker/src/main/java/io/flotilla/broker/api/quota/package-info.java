/** The APIs that describe and alter client quotas. */
@NullMarked
package io.flotilla.broker.api.quota;

import org.jspecify.annotations.NullMarked;
