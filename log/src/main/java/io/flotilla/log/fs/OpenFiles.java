package io.flotilla.log.fs;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * A disk that keeps files open which are read again and again ({@link FileSystem.Access#READ_SHARED}), up to a number; past
 * it, the one that was opened longest ago is closed, once nobody reads it. A file that gets another name, is replaced or
 * removed is let go of: whoever opens the name afterwards gets what has the name then. Thread-safe.
 */
public final class OpenFiles extends WrappedFileSystem implements Closeable {
    private final int most;
    /** The one used longest ago comes first. */
    private final Map<Path, Kept> kept = new LinkedHashMap<>(16, 0.75f, true);
    /** The keys of {@link #kept} by their text, in which the files of a directory are neighbours. */
    private final NavigableMap<String, Path> sorted = new TreeMap<>();

    /** Counts changes of names, so that a file opened meanwhile is not taken for what has its name now. */
    private long changes;

    private boolean closed;

    /** @param most files kept open beside those that are in use */
    public OpenFiles(FileSystem files, int most) {
        super(files);
        this.most = most;
    }

    /** A file, open until it is neither kept nor used. */
    private static final class Kept {
        final FileHandle handle;
        int users = 1;
        boolean isKept;

        Kept(FileHandle handle) {
            this.handle = handle;
        }
    }

    /** Files kept open at present. */
    public synchronized int size() {
        return kept.size();
    }

    @Override
    public FileHandle open(Path file, Access access) throws IOException {
        if (access != Access.READ_SHARED) {
            return files.open(file, access);
        }
        long seen;
        synchronized (this) {
            Kept known = kept.get(file);
            if (known != null) {
                known.users++;
                return new Lease(known);
            }
            seen = changes;
        }
        Kept opened = new Kept(files.open(file, access));
        closeAll(keep(file, opened, seen));
        return new Lease(opened);
    }

    /** Keeps a file for others if its name still means it; returns what is to be closed instead. */
    private synchronized List<Kept> keep(Path file, Kept opened, long seen) {
        List<Kept> unused = new ArrayList<>(1);
        if (changes == seen && !closed && kept.putIfAbsent(file, opened) == null) {
            opened.isKept = true;
            sorted.put(file.toString(), file);
            if (kept.size() > most) {
                letGo(kept.keySet().iterator().next(), unused);
            }
        }
        return unused;
    }

    private void letGo(Path path, List<Kept> unused) {
        sorted.remove(path.toString());
        Kept file = kept.remove(path);
        file.isKept = false;
        if (file.users == 0) {
            unused.add(file);
        }
    }

    /** Lets go of a file, or of everything in a directory, after its name was changed. */
    private void forget(Path path) throws IOException {
        List<Kept> unused = new ArrayList<>(0);
        synchronized (this) {
            changes++;
            String prefix = path.toString();
            for (Path file : List.copyOf(
                    sorted.subMap(prefix, prefix + Character.MAX_VALUE).values())) {
                if (file.startsWith(path)) {
                    letGo(file, unused);
                }
            }
        }
        closeAll(unused);
    }

    private void release(Kept file) throws IOException {
        boolean last;
        synchronized (this) {
            last = --file.users == 0 && !file.isKept;
        }
        if (last) {
            file.handle.close();
        }
    }

    private static void closeAll(List<Kept> unused) throws IOException {
        for (Kept file : unused) {
            file.handle.close();
        }
    }

    /** Closes what is kept; files in use are closed by those who use them. */
    @Override
    public void close() throws IOException {
        List<Kept> unused = new ArrayList<>();
        synchronized (this) {
            closed = true;
            List.copyOf(kept.keySet()).forEach(file -> letGo(file, unused));
        }
        closeAll(unused);
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        try {
            files.rename(from, to);
        } catch (FileInUseException e) {
            // This cache may be all that has the files open.
            forget(from);
            forget(to);
            files.rename(from, to);
        } finally {
            forget(from);
            forget(to);
        }
    }

    @Override
    public void delete(Path path) throws IOException {
        try {
            files.delete(path);
        } finally {
            forget(path);
        }
    }

    /** One user's hold on a file. */
    private final class Lease extends WrappedFileHandle {
        private final Kept file;
        private boolean ended;

        Lease(Kept file) {
            super(file.handle);
            this.file = file;
        }

        @Override
        public void close() throws IOException {
            if (!ended) {
                ended = true;
                release(file);
            }
        }
    }
}
