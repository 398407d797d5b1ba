/** The APIs through which share consumers get and acknowledge records, and their sessions. */
@NullMarked
package io.flotilla.broker.api.share;

import org.jspecify.annotations.NullMarked;
