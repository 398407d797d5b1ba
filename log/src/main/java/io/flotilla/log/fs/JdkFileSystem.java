package io.flotilla.log.fs;

import com.sun.management.UnixOperatingSystemMXBean;
import java.io.Closeable;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The real disk, through the JDK's file channels. Other accounts get no access to what it creates. */
public final class JdkFileSystem implements FileSystem {
    private static final Logger LOG = LoggerFactory.getLogger(JdkFileSystem.class);
    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");
    private static final Path NOWHERE = Path.of("/dev/null");
    /** Passing cached pages on is faster than this, and an SSD is slower, in bytes per nanosecond. It begins within {@link #MOST_NANOS_TO_BEGIN}. */
    private static final double LEAST_SPEED_OF_MEMORY = 4;

    private static final long MOST_NANOS_TO_BEGIN = 200_000;

    /** Time between two reports that no more files can be opened. */
    private static final long REPORT_NANOS = 10_000_000_000L;

    private static final long UNKNOWN = -1;
    private static final Shortages SHORTAGES = Shortages.ofThisSystem();
    private static final AtomicBoolean WARNED_OF_WINDOWS = new AtomicBoolean();

    /** Evictions advance in such steps, which are whole pages on every supported processor. */
    private static final int EVICTION_BYTES = 256 << 10;

    private final AtomicLong reportedNanos = new AtomicLong(System.nanoTime() - REPORT_NANOS);

    /** Where bytes go that are only to be in the system's memory; null where there is no such place. */
    private final FileChannel nowhere = Platform.IS_WINDOWS ? null : openDevice(NOWHERE);

    /** Null unless it is a device: programs run by root at times put a file in its place, which would keep what is written. */
    static FileChannel openDevice(Path device) {
        try {
            return Files.readAttributes(device, BasicFileAttributes.class).isOther()
                    ? FileChannel.open(device, StandardOpenOption.WRITE)
                    : null;
        } catch (IOException e) {
            return null;
        }
    }

    @Override
    public FileHandle open(Path file, Access access) throws IOException {
        return new Handle(
                file,
                switch (access) {
                    case READ, READ_SHARED -> channel(file, StandardOpenOption.READ);
                    case WRITE ->
                        channel(file, StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.CREATE);
                });
    }

    private FileChannel channel(Path file, OpenOption... options) throws IOException {
        return open(file, () -> Permissions.open(file, options));
    }

    private <T extends Closeable> T open(Path path, Shortages.Opening<T> opening) throws IOException {
        try {
            return SHORTAGES.open(path, opening);
        } catch (TooManyOpenFilesException e) {
            report(e);
            throw e;
        } catch (FileSystemException e) {
            throw translated(path, e);
        }
    }

    private static IOException translated(Path file, IOException e) {
        return SHORTAGES.isFull(file, e) ? new NoSpaceException("Disk full writing " + file, e) : e;
    }

    /** Every read, and every log that is being opened, may meet with it: the people are told here, once in a while. */
    private void report(TooManyOpenFilesException e) {
        long now = System.nanoTime();
        long last = reportedNanos.get();
        if (now - last >= REPORT_NANOS && reportedNanos.compareAndSet(last, now)) {
            LOG.error("{}. Nothing is lost; the operation is retried once fewer files are open", e.getMessage());
        }
    }

    @Override
    public List<String> list(Path directory) throws IOException {
        try (DirectoryStream<Path> entries = open(directory, () -> Files.newDirectoryStream(directory))) {
            List<String> names = new ArrayList<>();
            for (Path entry : entries) {
                names.add(entry.getFileName().toString());
            }
            names.sort(null);
            return names;
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
    }

    @Override
    public boolean exists(Path path) throws IOException {
        try {
            Files.readAttributes(path, BasicFileAttributes.class);
            return true;
        } catch (NoSuchFileException e) {
            return false;
        } catch (FileSystemException e) {
            Path parent = path.getParent();
            if (parent != null && Files.isRegularFile(parent)) {
                // Nothing is in a file.
                return false;
            }
            throw e;
        }
    }

    @Override
    public Object fileKey(Path path) throws IOException {
        try {
            Object key = Files.readAttributes(path, BasicFileAttributes.class).fileKey();
            return key == null ? path : key;
        } catch (NoSuchFileException e) {
            return null;
        }
    }

    @Override
    public long lastModifiedMs(Path file) throws IOException {
        return Files.getLastModifiedTime(file).toMillis();
    }

    @Override
    public void trySetLastModifiedMs(Path file, long millis) {
        try {
            Files.setLastModifiedTime(file, FileTime.fromMillis(millis));
        } catch (IOException e) {
            LOG.debug("Cannot set the modification time of {}", file, e);
        }
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
        try {
            Permissions.createDirectories(directory);
        } catch (FileSystemException e) {
            throw translated(directory, e);
        }
    }

    @Override
    public void closeToOthers(Path path) {
        Permissions.closeToOthers(path);
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        try {
            Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        } catch (FileSystemException e) {
            boolean mayBeInUse = e instanceof AccessDeniedException || Shortages.isGeneric(e);
            IOException known = translated(to, e);
            throw Platform.IS_WINDOWS && mayBeInUse && known == e && !Files.isDirectory(to)
                    ? new FileInUseException(from, to, e)
                    : known;
        }
    }

    @Override
    public void delete(Path path) throws IOException {
        try {
            Files.deleteIfExists(path);
        } catch (FileSystemException e) {
            // Where nothing is written in place, also removing something takes room.
            throw translated(path, e);
        }
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        if (Platform.IS_WINDOWS) {
            if (!WARNED_OF_WINDOWS.getAndSet(true)) {
                LOG.warn("Java cannot sync directories on Windows, so a power loss may lose acknowledged records."
                        + " Use this broker only for development and tests");
            }
            return;
        }
        try (FileChannel channel = channel(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    @Override
    public long freeSpace(Path path) throws IOException {
        return known(path, path.toFile().getUsableSpace());
    }

    @Override
    public long device(Path path) throws IOException {
        return Platform.IS_WINDOWS ? 0 : (Long) Files.getAttribute(path, "unix:dev");
    }

    @Override
    public long totalSpace(Path path) throws IOException {
        return known(path, path.toFile().getTotalSpace());
    }

    /**
     * What a disk has, asked in the old way: for a {@link java.nio.file.FileStore} the JDK opens the system's list of mounts, and
     * says something else than the truth where no more files can be opened. The old way says 0 where it cannot tell.
     */
    private static long known(Path path, long bytes) throws IOException {
        if (bytes == 0) {
            Files.readAttributes(path, BasicFileAttributes.class);
        }
        return bytes;
    }

    @Override
    public String bootId() {
        try {
            return Files.readString(BOOT_ID).strip();
        } catch (IOException e) {
            return "";
        }
    }

    @Override
    public long maxOpenFiles() {
        long limit = ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                ? unix.getMaxFileDescriptorCount()
                : UNKNOWN;
        return limit > 0 ? limit : Long.MAX_VALUE;
    }

    @Override
    public Closeable lock(Path file) throws IOException {
        FileChannel channel = channel(file, StandardOpenOption.WRITE, StandardOpenOption.CREATE);
        FileLock lock = null;
        try {
            lock = channel.tryLock();
        } catch (OverlappingFileLockException e) {
            throw new IOException("Locked by this process: " + file, e);
        } finally {
            if (lock == null) {
                channel.close();
            }
        }
        if (lock == null) {
            throw new IOException("Locked by another process: " + file);
        }
        return channel;
    }

    private final class Handle implements FileHandle {
        private final Path file;
        private final FileChannel channel;
        /** The length shrank since the last sync: fdatasync may leave that out, fsync does not. */
        private boolean shrunk;
        /** Where the channel stands, as its writer left it: appends need not say where they go, which is a system call each. */
        private long writtenTo;

        private long evictedTo;

        Handle(Path file, FileChannel channel) {
            this.file = file;
            this.channel = channel;
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            int start = target.position();
            while (target.hasRemaining()) {
                if (channel.read(target, position + target.position() - start) < 0) {
                    break;
                }
            }
            return target.position() - start;
        }

        @Override
        public void write(ByteBuffer[] sources, int count, long position) throws IOException {
            long at = writtenTo;
            // Until all is written, where the channel stands is not known.
            writtenTo = UNKNOWN;
            try {
                if (at != position) {
                    channel.position(position);
                }
                at = position;
                for (int next = 0; next < count; ) {
                    if (!sources[next].hasRemaining()) {
                        next++;
                    } else {
                        at += channel.write(sources, next, count - next);
                    }
                }
                writtenTo = at;
            } catch (IOException e) {
                throw translated(file, e);
            }
        }

        @Override
        public boolean prefetch(long position, long count) throws IOException {
            if (nowhere == null) {
                return false;
            }
            // A clock alone cannot tell, because read-ahead makes a fast SSD look like the page cache.
            long before = Linux.blocksRead();
            return loadsSlowly(position, count) || Linux.blocksRead() != before;
        }

        /** Also notices a wait for another thread's read, and works on every system. */
        private boolean loadsSlowly(long position, long count) throws IOException {
            long began = System.nanoTime();
            long done = 0;
            while (done < count) {
                // Linux passes the pages on without copying them: it has to have them, and that is all.
                long passed = channel.transferTo(position + done, count - done, nowhere);
                if (passed <= 0) {
                    break;
                }
                done += passed;
            }
            return System.nanoTime() - began > MOST_NANOS_TO_BEGIN + done / LEAST_SPEED_OF_MEMORY;
        }

        @Override
        public void evict(long from, long to) {
            long end = to - to % EVICTION_BYTES;
            if (end > from && end != evictedTo) {
                Linux.evict(channel, from, end - from);
                evictedTo = end;
            }
        }

        @Override
        public FileChannel channel() {
            // On Windows, a file that stayed open for a slow consumer would block compaction and deletion.
            return Platform.IS_WINDOWS ? null : channel;
        }

        @Override
        public long size() throws IOException {
            return channel.size();
        }

        @Override
        public void truncate(long size) throws IOException {
            try {
                channel.truncate(size);
            } catch (IOException e) {
                throw translated(file, e);
            }
            // The JDK moves a channel that stands after the end.
            writtenTo = UNKNOWN;
            shrunk = true;
        }

        @Override
        public void sync() throws IOException {
            // Also for want of space: what a failed sync has lost does not come back with the space.
            channel.force(shrunk);
            shrunk = false;
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }
}
