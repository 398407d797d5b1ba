/** {@code flotilla schema}: the commands for a schema registry, the cluster's own or another. */
@NullMarked
package io.flotilla.cli.schema;

import org.jspecify.annotations.NullMarked;
