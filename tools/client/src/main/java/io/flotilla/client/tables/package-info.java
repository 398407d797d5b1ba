/** Describes and verifies topics' Iceberg tables. Only brokers talk to the catalog. */
@NullMarked
package io.flotilla.client.tables;

import org.jspecify.annotations.NullMarked;
