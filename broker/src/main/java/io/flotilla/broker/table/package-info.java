/** The broker's side of Iceberg topics: it reads records for the module that writes the tables, and shows what that module reports. */
@NullMarked
package io.flotilla.broker.table;

import org.jspecify.annotations.NullMarked;
