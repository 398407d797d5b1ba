/** Where an object store is, the store in a directory, and the service interface through which another module provides S3. */
@NullMarked
package io.flotilla.log.remote.store;

import org.jspecify.annotations.NullMarked;
