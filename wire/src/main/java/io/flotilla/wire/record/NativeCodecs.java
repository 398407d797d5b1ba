package io.flotilla.wire.record;

import com.github.luben.zstd.Zstd;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.xerial.snappy.Snappy;
import org.xerial.snappy.SnappyError;

/** Whether the codecs that need native code work in this process. A library that has failed to load never loads later. Thread-safe. */
@NullMarked
public final class NativeCodecs {
    private static volatile List<String> known = List.of();

    /** The JVM initializes this class once, on first use. */
    private static final class Loaded {
        static final List<String> FAILURES = Stream.concat(
                        failure("snappy", Snappy::getNativeLibraryVersion),
                        failure("zstd", Zstd::defaultCompressionLevel))
                .toList();
    }

    private NativeCodecs() {}

    /** Loads the libraries, and returns a clause for each that fails. The first call blocks. */
    public static List<String> load() {
        known = Loaded.FAILURES;
        return known;
    }

    /** Returns the result of {@link #load} without blocking; empty before its first call. */
    public static List<String> knownFailures() {
        return known;
    }

    /** Explains an error that a codec has thrown. Later uses of a failed library throw errors that omit the cause. */
    public static String explain(LinkageError error) {
        List<String> failures = load();
        return failures.isEmpty() ? error.toString() : "on this broker, " + String.join("; ", failures);
    }

    private static Stream<String> failure(String codec, Runnable use) {
        try {
            use.run();
            return Stream.empty();
        } catch (LinkageError | SnappyError e) {
            String cause = String.valueOf(e.getMessage()).lines().findFirst().orElse("");
            return Stream.of("the native library of %s does not load from %s, which may be read-only or noexec (%s)"
                    .formatted(codec, System.getProperty("java.io.tmpdir"), cause));
        }
    }
}
