package io.flotilla.log.remote.store;

import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.ObjectStoreException.Kind;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * An object store in a directory that several brokers may share: each key is the path of a file. Like a bucket, the directory must
 * exist. If it does not, a share may be unmounted, so the store is unavailable rather than empty.
 */
public final class FileObjectStore implements ObjectStore {
    /** Ends the name of an object that is being written. Listings leave such files out. */
    private static final String INCOMING = ".incoming";

    private static final long ABANDONED_MS = TimeUnit.DAYS.toMillis(1);
    private static final int COPY_BYTES = 256 << 10;

    private final FileSystem files;
    private final Path root;
    private final Supplier<UUID> uniqueNames;
    private final LongSupplier nowMs;

    /** Set once, by {@link #probe}. */
    private volatile boolean ignoresCase;

    /** Touches no file; see {@link #probe}. */
    public FileObjectStore(FileSystem files, Path root, Supplier<UUID> uniqueNames, LongSupplier nowMs) {
        this.files = files;
        this.root = root;
        this.uniqueNames = uniqueNames;
        this.nowMs = nowMs;
    }

    /** Returns a store that has passed its {@link #probe}. */
    public static FileObjectStore open(FileSystem files, Path root, Supplier<UUID> uniqueNames, LongSupplier nowMs)
            throws ObjectStoreException {
        FileObjectStore store = new FileObjectStore(files, root, uniqueNames, nowMs);
        store.probe();
        return store;
    }

    /** Returns a store for {@link #get} and {@link #list}, which then change nothing in it. */
    public static FileObjectStore forReading(FileSystem files, Path root) {
        Supplier<UUID> noNames = () -> {
            throw new IllegalStateException(root + " is open only for reading");
        };
        // At time 0, no unfinished file counts as abandoned.
        return new FileObjectStore(files, root, noNames, () -> 0);
    }

    /** Fails as {@code REFUSED} unless the directory exists and is writable. Closes it to other accounts. */
    public void probe() throws ObjectStoreException {
        probeReads();
        try {
            Path probe = root.resolve(uniqueNames.get() + INCOMING);
            files.open(probe, FileSystem.Access.WRITE).close();
            ignoresCase = SmallFiles.ignoresCase(files, probe);
            files.delete(probe);
        } catch (IOException e) {
            throw new ObjectStoreException(Kind.REFUSED, "Directory " + root + " is not writable: " + e, e);
        }
        files.closeToOthers(root);
    }

    /** Fails as {@code REFUSED} unless the directory exists. */
    public void probeReads() throws ObjectStoreException {
        try {
            requireRoot();
        } catch (ObjectStoreException e) {
            throw new ObjectStoreException(Kind.REFUSED, e.getMessage() + "; create or mount it", e);
        }
    }

    @Override
    public void put(String key, Content content) throws ObjectStoreException {
        Path file = pathOf(key);
        Path temporary = file.resolveSibling(uniqueNames.get() + INCOMING);
        try {
            requireRoot();
            files.createDirectories(file.getParent());
            try {
                write(temporary, content);
                files.rename(temporary, file);
            } finally {
                files.delete(temporary);
            }
            // All of them: another writer may have created a parent without syncing it yet.
            for (Path directory : parentsOf(key)) {
                files.syncDirectory(directory);
            }
            files.syncDirectory(root);
        } catch (IOException e) {
            throw unavailable("write", key, e);
        }
    }

    private void write(Path file, Content content) throws IOException {
        byte[] piece = new byte[(int) Math.min(COPY_BYTES, content.length())];
        try (InputStream in = content.open();
                FileHandle out = files.open(file, FileSystem.Access.WRITE)) {
            for (long position = 0; position < content.length(); position += piece.length) {
                int length = (int) Math.min(piece.length, content.length() - position);
                if (in.readNBytes(piece, 0, length) < length) {
                    throw new IOException("The content is shorter than its length");
                }
                out.write(new ByteBuffer[] {ByteBuffer.wrap(piece, 0, length)}, 1, position);
            }
            out.sync();
        }
    }

    @Override
    public ByteBuffer get(String key, long position, int length) throws ObjectStoreException {
        try (FileHandle file = files.open(pathOf(key), FileSystem.Access.READ)) {
            ByteBuffer bytes = ByteBuffer.allocate((int) Math.max(0, Math.min(length, file.size() - position)));
            int read = file.read(bytes, position);
            return bytes.position(0).limit(read);
        } catch (NoSuchFileException e) {
            requireRoot();
            throw new ObjectStoreException(Kind.NOT_FOUND, "Object " + key + " does not exist in " + root, e);
        } catch (IOException e) {
            throw unavailable("read", key, e);
        }
    }

    @Override
    public Page list(String prefix, String after) throws ObjectStoreException {
        try {
            // A directory sorts before all that it holds, so the queue yields the files in the order of their keys.
            Queue<String> paths = new PriorityQueue<>();
            enqueue(paths, "", files.list(root), prefix, after);
            List<Listed> objects = new ArrayList<>();
            while (!paths.isEmpty() && objects.size() <= MAX_KEYS) {
                String path = paths.remove();
                try {
                    enqueue(paths, path + "/", files.list(root.resolve(path)), prefix, after);
                } catch (NotDirectoryException | NoSuchFileException notADirectory) {
                    if (path.startsWith(prefix) && path.compareTo(after) > 0) {
                        addFile(objects, path);
                    }
                }
            }
            return new Page(
                    List.copyOf(objects.subList(0, Math.min(objects.size(), MAX_KEYS))), objects.size() > MAX_KEYS);
        } catch (IOException e) {
            throw unavailable("list", prefix, e);
        }
    }

    /** Adds the entries of a directory that may be or hold a wanted key. */
    private static void enqueue(Queue<String> paths, String parent, List<String> names, String prefix, String after) {
        for (String name : names) {
            String path = parent + name;
            String inside = path + "/";
            if ((path.startsWith(prefix) || prefix.startsWith(inside))
                    && (inside.compareTo(after) > 0 || after.startsWith(inside))) {
                paths.add(path);
            }
        }
    }

    /** Also removes what a crashed writer left, which no sweep would see. */
    private void addFile(List<Listed> objects, String key) throws IOException {
        Path path = root.resolve(key);
        try (FileHandle file = files.open(path, FileSystem.Access.READ)) {
            if (!key.endsWith(INCOMING)) {
                objects.add(new Listed(key, file.size()));
            } else if (nowMs.getAsLong() - files.lastModifiedMs(path) >= ABANDONED_MS) {
                files.delete(path);
            }
        } catch (NoSuchFileException deleted) {
            // A listing may miss what is deleted while it runs.
        }
    }

    @Override
    public void delete(List<String> keys) throws ObjectStoreException {
        requireRoot();
        SortedSet<Path> deepestFirst = new TreeSet<Path>().descendingSet();
        FileSystemException refusal = null;
        try {
            for (String key : keys) {
                try {
                    files.delete(pathOf(key));
                    deepestFirst.addAll(parentsOf(key));
                } catch (FileSystemException e) {
                    if (!isDenial(e)) {
                        throw e;
                    }
                    refusal = e;
                }
            }
            for (Path directory : deepestFirst) {
                try {
                    files.delete(directory);
                } catch (DirectoryNotEmptyException inUse) {
                    files.syncDirectory(directory);
                }
            }
            files.syncDirectory(root);
        } catch (IOException e) {
            throw unavailable("delete", keys.size() + " objects", e);
        }
        if (refusal != null) {
            throw new ObjectStoreException(Kind.REFUSED, "The file system refuses a deletion: " + refusal, refusal);
        }
    }

    /** The JDK has a type for EACCES, and only the system's message for EPERM, which an immutable file or a WORM share gives. */
    private static boolean isDenial(FileSystemException e) {
        return e instanceof AccessDeniedException || "Operation not permitted".equals(e.getReason());
    }

    /** The directories between a key's file and the root, innermost first. */
    private List<Path> parentsOf(String key) {
        List<Path> parents = new ArrayList<>();
        for (int slash = key.lastIndexOf('/'); slash > 0; slash = key.lastIndexOf('/', slash - 1)) {
            parents.add(root.resolve(key.substring(0, slash)));
        }
        return parents;
    }

    private Path pathOf(String key) throws ObjectStoreException {
        for (String part : key.split("/", -1)) {
            if (part.isEmpty() || part.equals(".") || part.equals("..")) {
                throw new IllegalArgumentException("Invalid key: " + key);
            }
        }
        if (ignoresCase) {
            requireOwnSpelling(key.split("/", 2)[0]);
        }
        return root.resolve(key);
    }

    /** Users choose only a key's first part, the cluster id. The other parts are numbers, constants and random ids. */
    private void requireOwnSpelling(String name) throws ObjectStoreException {
        try {
            for (String other : files.list(root)) {
                if (other.equalsIgnoreCase(name) && !other.equals(name)) {
                    throw new ObjectStoreException(
                            Kind.REFUSED,
                            name + " collides with " + other + ", because the disk of " + root
                                    + " ignores case; give each cluster its own directory");
                }
            }
        } catch (IOException e) {
            throw unavailable("list", name, e);
        }
    }

    private void requireRoot() throws ObjectStoreException {
        boolean exists;
        try {
            exists = files.exists(root);
        } catch (IOException e) {
            throw new ObjectStoreException(Kind.UNAVAILABLE, "Directory " + root + " is unreachable: " + e, e);
        }
        if (!exists) {
            throw new ObjectStoreException(Kind.UNAVAILABLE, "Directory " + root + " does not exist");
        }
    }

    private ObjectStoreException unavailable(String verb, String what, IOException cause) {
        try {
            requireRoot();
        } catch (ObjectStoreException missing) {
            return missing;
        }
        return cause instanceof ObjectStoreException known
                ? known
                : new ObjectStoreException(
                        Kind.UNAVAILABLE, "Failed to " + verb + " " + what + " in " + root + ": " + cause, cause);
    }
}
