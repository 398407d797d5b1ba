/** The private requests by which commands restore, verify and describe what is in the object store. */
@NullMarked
package io.flotilla.broker.objectstore.api;

import org.jspecify.annotations.NullMarked;
