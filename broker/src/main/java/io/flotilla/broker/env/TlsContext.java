package io.flotilla.broker.env;

import org.jspecify.annotations.NullMarked;

/** The key, certificates and TLS settings of one listener. Opaque to all but the {@link Network} that uses it. Thread-safe. */
@NullMarked
public interface TlsContext {}
