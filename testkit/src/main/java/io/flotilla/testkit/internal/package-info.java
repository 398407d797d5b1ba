/** Runs brokers in this JVM on disks and networks that can fail. Not an API: it may change in any release. */
@NullMarked
package io.flotilla.testkit.internal;

import org.jspecify.annotations.NullMarked;
