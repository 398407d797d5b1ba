/** The hook through which a component checks produced records, and the queues that keep a connection's batches in order meanwhile. */
@NullMarked
package io.flotilla.broker.validation;

import org.jspecify.annotations.NullMarked;
