/** The object store on S3 and compatible servers. Only this module knows AWS's SDK; a broker finds {@link io.flotilla.s3.S3Stores} as a service. */
@NullMarked
package io.flotilla.s3;

import org.jspecify.annotations.NullMarked;
