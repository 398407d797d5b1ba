package io.flotilla.log.inspect;

import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.meta.HardStateJournal;
import io.flotilla.log.meta.MetaProperties;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Finds the log directories in a folder that a user names: itself, a broker's folder above one, or a cluster's above those. */
@NullMarked
final class LogDirectorySearch {
    private static final int MAX_DEPTH = 2;

    private LogDirectorySearch() {}

    static List<Path> in(FileSystem files, Path folder) {
        List<Path> found = new ArrayList<>();
        search(files, folder, 0, found);
        return found;
    }

    private static void search(FileSystem files, Path folder, int depth, List<Path> found) {
        try {
            if (files.exists(folder.resolve(MetaProperties.FILE))
                    || files.exists(folder.resolve(HardStateJournal.FILE))) {
                found.add(folder);
            } else if (depth < MAX_DEPTH) {
                for (String name : files.list(folder)) {
                    search(files, folder.resolve(name), depth + 1, found);
                }
            }
        } catch (IOException e) {
            // A plain file, or a folder that this user may not read: no log directory of theirs.
        }
    }
}
