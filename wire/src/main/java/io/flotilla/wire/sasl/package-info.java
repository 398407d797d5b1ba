/** The cryptography of SCRAM and the use of Kerberos, which the broker and the client share. */
@NullMarked
package io.flotilla.wire.sasl;

import org.jspecify.annotations.NullMarked;
