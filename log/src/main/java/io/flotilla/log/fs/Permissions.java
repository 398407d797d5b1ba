package io.flotilla.log.fs;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps other accounts out of a broker's files on the real disk. The umask or a default ACL still decides what the group may do. On
 * Windows, files inherit their directory's ACL and this class changes nothing. Thread-safe; every method blocks.
 */
@NullMarked
public final class Permissions {
    private static final Logger LOG = LoggerFactory.getLogger(Permissions.class);
    private static final boolean HAS_MODES =
            FileSystems.getDefault().supportedFileAttributeViews().contains("unix");

    /** Unlike the POSIX view, this attribute keeps the setgid bit, on which Kubernetes' fsGroup relies. */
    private static final String MODE = "unix:mode";

    private static final int OTHERS = 0007;
    private static final int STICKY = 01000;
    private static final int PERMISSIONS = 07777;

    private static final FileAttribute<?>[] NEW_FILE = atMost("rw-rw----");
    private static final FileAttribute<?>[] NEW_DIRECTORY = atMost("rwxrwx---");

    private Permissions() {}

    private static FileAttribute<?>[] atMost(String mode) {
        return HAS_MODES
                ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode))}
                : new FileAttribute<?>[0];
    }

    /** Opens a file. One that this creates is closed to others from the start, and needs no chmod. */
    public static FileChannel open(Path file, OpenOption... options) throws IOException {
        return FileChannel.open(file, Set.of(options), NEW_FILE);
    }

    /** Creates a directory and its missing parents, closed to others. */
    public static void createDirectories(Path directory) throws IOException {
        Files.createDirectories(directory, NEW_DIRECTORY);
    }

    /**
     * Takes others' rights from a file or directory, if it exists. If a directory refuses, as the root of another owner's volume does,
     * this closes its entries instead. Logs what stays open, and never fails: some file systems refuse every chmod.
     */
    public static void closeToOthers(Path path) {
        try {
            if (HAS_MODES && !tryClose(path) && !(Files.isDirectory(path) && tryCloseEntries(path))) {
                LOG.warn(
                        "Other accounts may read {}, and this broker cannot change that; restrict it or its mount",
                        path);
            }
        } catch (NoSuchFileException gone) {
            // Nothing is left to protect.
        } catch (IOException | DirectoryIteratorException e) {
            LOG.warn("Cannot close {} to other accounts: {}", path, e.toString());
        }
    }

    private static boolean tryCloseEntries(Path directory) throws IOException {
        if (isShared(mode(directory))) {
            return false;
        }
        boolean closed = true;
        try (DirectoryStream<Path> entries =
                Files.newDirectoryStream(directory, entry -> !Files.isSymbolicLink(entry))) {
            for (Path entry : entries) {
                closed &= tryClose(entry);
            }
        }
        return closed;
    }

    private static boolean tryClose(Path path) throws IOException {
        // A log may be a device such as /dev/null, which everyone needs.
        if (!Files.isDirectory(path) && !Files.isRegularFile(path)) {
            return true;
        }
        int mode = mode(path);
        if ((mode & OTHERS) != 0 && !isShared(mode)) {
            try {
                Files.setAttribute(path, MODE, mode & ~OTHERS);
            } catch (IOException refused) {
                return false;
            }
        }
        // Some mounts accept a chmod and ignore it.
        return (mode(path) & OTHERS) == 0;
    }

    /** Whether a directory is one such as /tmp, where other programs keep files too. */
    private static boolean isShared(int mode) {
        return (mode & STICKY) != 0;
    }

    private static int mode(Path path) throws IOException {
        return (Integer) Files.getAttribute(path, MODE) & PERMISSIONS;
    }
}
