/** The cryptography of SCRAM, which the broker and the client share. */
@NullMarked
package io.flotilla.wire.sasl;

import org.jspecify.annotations.NullMarked;
