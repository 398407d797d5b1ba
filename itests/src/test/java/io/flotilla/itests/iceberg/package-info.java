/** Topics as Iceberg tables. */
package io.flotilla.itests.iceberg;
