package io.flotilla.broker.net;

import io.flotilla.wire.record.NativeCodecs;
import io.netty.channel.epoll.Epoll;
import io.netty.handler.ssl.OpenSsl;
import net.jpountz.lz4.LZ4Factory;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Loads the native libraries at the start, so that a failure shows before the first request that needs one. */
@NullMarked
public final class NativeLibraries {
    private static final Logger LOG = LoggerFactory.getLogger(NativeLibraries.class);

    private NativeLibraries() {}

    /** Logs each library that does not load. Blocks. */
    public static void check(boolean usesTls) {
        // Snappy's Java fallback expands a whole block on the heap, so one small batch could end the broker.
        System.getProperties().putIfAbsent("org.xerial.snappy.purejava", "false");
        for (String failure : NativeCodecs.load()) {
            LOG.error("This broker refuses batches of one codec: {}. Set -Djava.io.tmpdir in FLOTILLA_OPTS", failure);
        }
        try {
            LZ4Factory.nativeInstance();
        } catch (LinkageError | AssertionError e) {
            warnOfFallback("lz4", e);
        }
        // The distribution has these two for Linux only.
        if (System.getProperty("os.name").equals("Linux")) {
            warnOfFallback("epoll", Epoll.unavailabilityCause());
            warnOfFallback("BoringSSL", usesTls ? OpenSsl.unavailabilityCause() : null);
        }
    }

    private static void warnOfFallback(String library, @Nullable Throwable failure) {
        if (failure != null) {
            LOG.warn(
                    "The native library of {} does not load from {}, so the broker uses slower Java code: {}",
                    library,
                    System.getProperty("java.io.tmpdir"),
                    failure.toString());
        }
    }
}
