package io.flotilla.log.fs;

import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Tells a shortage of descriptors or space from a failing disk. The JDK reports both only in the words of the C library, which differ by
 * library and locale. So this class compares a failure with one that it provokes itself. Thread-safe.
 */
@NullMarked
final class Shortages {
    /** Another thread may close a file between a failure and the probe, but hardly so many times in a row. */
    private static final int ATTEMPTS = 16;

    private static final long NEARLY_FULL_BYTES = 4 << 20;

    interface Opening<T extends Closeable> {
        T open() throws IOException;
    }

    private final Opening<?> probe;
    private final @Nullable String noSpace;

    /**
     * @param probe opens something that is on no disk
     * @param noSpace the system's words for ENOSPC, if known
     */
    Shortages(Opening<?> probe, @Nullable String noSpace) {
        this.probe = probe;
        this.noSpace = noSpace;
    }

    static Shortages ofThisSystem() {
        Path nullDevice = Path.of("/dev/null");
        return new Shortages(() -> FileChannel.open(nullDevice), wordsForNoSpace());
    }

    /** Linux has a device that is always full. */
    private static @Nullable String wordsForNoSpace() {
        try (FileChannel full = JdkFileSystem.openDevice(Path.of("/dev/full"))) {
            if (full != null) {
                full.write(ByteBuffer.allocate(1));
            }
            return null;
        } catch (IOException e) {
            return e.getMessage();
        }
    }

    /**
     * Opens a file or directory, in several attempts if the cause of a failure is unclear.
     *
     * @throws TooManyOpenFilesException if the probe fails in the same way
     */
    <T extends Closeable> T open(Path path, Opening<T> opening) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                return opening.open();
            } catch (FileSystemException e) {
                if (isGeneric(e) && probeFailsLike(e)) {
                    throw new TooManyOpenFilesException(path, e);
                }
                if (!isGeneric(e) || attempt == ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private boolean probeFailsLike(IOException failure) {
        try {
            probe.open().close();
            return false;
        } catch (IOException e) {
            return isGeneric(e) && Objects.equals(reason(e), reason(failure));
        }
    }

    /**
     * Whether a disk or a quota is full. Nothing provokes EDQUOT, but glibc, musl and macOS all call it a quota. Windows has no device to
     * learn its words from, so there the free space counts too.
     */
    boolean isFull(Path file, IOException e) {
        if (!isGeneric(e)) {
            return false;
        }
        String reason = String.valueOf(reason(e));
        String words = reason.toLowerCase(Locale.ROOT);
        return reason.equals(noSpace)
                || words.contains("no space left")
                || words.contains("quota")
                || (Platform.IS_WINDOWS && (words.contains("not enough space") || isNearlyFull(file)));
    }

    private static boolean isNearlyFull(Path file) {
        File directory = file.resolveSibling(".").toFile();
        return directory.getTotalSpace() > 0 && directory.getUsableSpace() < NEARLY_FULL_BYTES;
    }

    /** Shortages and sharing violations have no exception classes of their own. */
    static boolean isGeneric(IOException e) {
        return e.getClass() == IOException.class || e.getClass() == FileSystemException.class;
    }

    private static @Nullable String reason(IOException e) {
        return e instanceof FileSystemException named ? named.getReason() : e.getMessage();
    }
}
