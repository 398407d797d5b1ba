package io.flotilla.broker.objectstore.backup;

import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStore.Listed;
import io.flotilla.log.remote.ObjectStore.Page;
import io.flotilla.log.remote.ObjectStoreException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Lists what counts in a folder: its superseded revisions, and then its newest. A bucket that refuses deletions keeps all the revisions
 * between, 86,400 in a month. So a listing holds one page at a time, and skips ahead in growing steps. Blocks.
 */
public final class Listings {
    /** Sorts after every name in a folder. */
    static final String END = "~";

    private Listings() {}

    /** The superseded revisions and the newest one, in order. */
    public static List<Listed> current(ObjectStore store, String folder) throws ObjectStoreException {
        return current(store, folder, store.list(folder, ""));
    }

    /** The same, continuing from a page of that folder. */
    static List<Listed> current(ObjectStore store, String folder, Page first) throws ObjectStoreException {
        List<Listed> found = new ArrayList<>();
        add(first, found);
        long step = 0;
        for (Page page = first; page.hasMore(); ) {
            String lastKey = page.lastKey();
            Optional<Revision> last = revisionIn(folder, lastKey);
            long span = last.isEmpty() ? 0 : span(page, last.get());
            boolean skips = span > 0 && step >= span;
            Page next = store.list(folder, skips ? folder + last.orElseThrow().plus(step) : lastKey);
            if (skips && next.objects().isEmpty()) {
                step /= 4;
            } else {
                add(next, found);
                page = next;
                step = Math.max(span, 2 * Math.min(step, Integer.MAX_VALUE));
            }
        }
        return found;
    }

    /** The objects of a page, as one page for each folder. Only the last may have more. */
    static List<Page> byFolder(Page page) {
        Collection<List<Listed>> folders = page.objects().stream()
                .collect(Collectors.groupingBy(
                        object -> Folders.folderOf(object.key()), LinkedHashMap::new, Collectors.toList()))
                .values();
        return folders.stream()
                .map(objects -> new Page(
                        objects, page.hasMore() && objects.getLast().key().equals(page.lastKey())))
                .toList();
    }

    private static void add(Page page, List<Listed> found) {
        for (Listed object : page.objects()) {
            if (!found.isEmpty() && !found.getLast().key().contains(Superseded.PREFIX)) {
                found.removeLast();
            }
            found.add(object);
        }
    }

    private static Optional<Revision> revisionIn(String folder, String key) {
        return Revision.ofKey(key).filter(revision -> Folders.folderOf(key).equals(folder));
    }

    /** How many positions of its last term a page covers. */
    private static long span(Page page, Revision last) {
        return page.objects().stream()
                .flatMap(object -> Revision.ofKey(object.key()).stream())
                .filter(revision -> revision.term() == last.term())
                .findFirst()
                .map(first -> last.position() - first.position())
                .orElse(0L);
    }
}
