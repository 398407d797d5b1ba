/** Parses, compares, decodes and encodes Avro, Protobuf and JSON Schema. Knows no broker. */
@NullMarked
package io.flotilla.schemas;

import org.jspecify.annotations.NullMarked;
