/** What a client does on a new connection: it negotiates versions and logs in. The caller sends the messages. */
@NullMarked
package io.flotilla.wire.handshake;

import org.jspecify.annotations.NullMarked;
