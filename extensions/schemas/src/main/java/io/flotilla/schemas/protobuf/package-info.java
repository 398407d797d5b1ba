/**
 * Protobuf schemas. Text and descriptors both become a linked descriptor, and everything else, the printed text included, derives from that.
 */
@NullMarked
package io.flotilla.schemas.protobuf;

import org.jspecify.annotations.NullMarked;
