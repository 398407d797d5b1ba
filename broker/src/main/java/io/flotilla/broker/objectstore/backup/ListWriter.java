package io.flotilla.broker.objectstore.backup;

import io.flotilla.log.meta.Ids;
import io.flotilla.log.remote.ManifestCodec;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.RemoteObject;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Saves one leader's revisions of a list of objects. A revision names the newest objects itself, and refers to {@link ListPart}s for the
 * others, so a save writes little more than what has changed. Blocks; one thread at a time.
 *
 * <p>A leader refers only to parts that it wrote, and deletes only parts of earlier revisions. So a deposed leader deletes none of its
 * successor's.
 */
public final class ListWriter {
    /** Such a part has about 230 KB. Smaller ones would cost a restore more requests. */
    private static final int MAX_PART_OBJECTS = 4_096;

    /** So many neighbors that fit into one part are rewritten as one. */
    private static final int MAX_SMALL_PARTS = 16;

    /** Consecutive objects of the list, and where they are saved; null if nowhere yet. */
    private record Slice(@Nullable ListPart part, List<RemoteObject> objects) {}

    private final FolderWriter writer;
    private final String folder;

    /** The stored slices of the last list, by first offset. */
    private final NavigableMap<Long, Slice> stored = new TreeMap<>();

    public ListWriter(FolderWriter writer, String folder) {
        this.writer = writer;
        this.folder = folder;
    }

    /** Makes the next save write all parts again, because the store may have lost some. */
    public void forget() {
        stored.clear();
    }

    /**
     * Stores a revision, and deletes what only earlier ones need. Returns whether it is the newest.
     *
     * @param maxInline the revision itself names fewer objects than this
     * @param body writes the revision, given the objects that no part holds
     */
    public boolean save(
            ObjectStore store,
            Revision revision,
            List<RemoteObject> objects,
            int maxInline,
            BiConsumer<ByteBuf, List<RemoteObject>> body)
            throws ObjectStoreException {
        Folders folders = new Folders(store);
        List<Slice> slices = match(objects);
        Slice last = slices.isEmpty() ? null : slices.getLast();
        List<RemoteObject> inline =
                last != null && last.part() == null && last.objects().size() < maxInline
                        ? slices.removeLast().objects()
                        : List.of();
        List<ListPart> parts = putParts(folders, revision, joinSmall(slices));
        Set<String> keys = parts.stream()
                .map(part -> ListPart.folder(folder) + part.name())
                .collect(Collectors.toSet());
        return writer.save(store, folder, revision, Folders.encodeList(parts, out -> body.accept(out, inline)), keys);
    }

    /** Divides a list into what the stored parts hold, and what they lack. */
    private List<Slice> match(List<RemoteObject> objects) {
        List<Slice> slices = new ArrayList<>();
        int matched = 0;
        for (int at = 0; at < objects.size(); ) {
            Slice found = storedStartOf(objects.subList(at, objects.size()));
            if (found == null) {
                at++;
            } else {
                addUnstored(slices, objects.subList(matched, at));
                slices.add(found);
                at += found.objects().size();
                matched = at;
            }
        }
        addUnstored(slices, objects.subList(matched, objects.size()));
        return slices;
    }

    private static void addUnstored(List<Slice> slices, List<RemoteObject> objects) {
        if (!objects.isEmpty()) {
            slices.add(new Slice(null, objects));
        }
    }

    /** The longest start of a list that one part holds, or null. */
    private @Nullable Slice storedStartOf(List<RemoteObject> objects) {
        Map.Entry<Long, Slice> entry = stored.floorEntry(objects.get(0).baseOffset());
        if (entry == null) {
            return null;
        }
        List<RemoteObject> known = entry.getValue().objects();
        int from = Collections.binarySearch(known, objects.get(0), Comparator.comparingLong(RemoteObject::baseOffset));
        int count = 0;
        while (from >= 0
                && count < Math.min(objects.size(), known.size() - from)
                && known.get(from + count).equals(objects.get(count))) {
            count++;
        }
        ListPart part = Objects.requireNonNull(entry.getValue().part());
        return count == 0
                ? null
                : new Slice(
                        new ListPart(part.name(), part.size(), part.skip() + from, count), objects.subList(0, count));
    }

    private static List<Slice> joinSmall(List<Slice> slices) {
        List<Slice> result = new ArrayList<>();
        for (int start = 0; start < slices.size(); ) {
            int end = start + 1;
            int count = slices.get(start).objects().size();
            while (end < slices.size() && count + slices.get(end).objects().size() <= MAX_PART_OBJECTS) {
                count += slices.get(end++).objects().size();
            }
            List<Slice> neighbors = slices.subList(start, end);
            if (neighbors.size() < MAX_SMALL_PARTS) {
                result.addAll(neighbors);
            } else {
                addUnstored(
                        result,
                        neighbors.stream()
                                .flatMap(slice -> slice.objects().stream())
                                .toList());
            }
            start = end;
        }
        return result;
    }

    private List<ListPart> putParts(Folders folders, Revision revision, List<Slice> slices)
            throws ObjectStoreException {
        NavigableMap<Long, Slice> next = new TreeMap<>();
        List<ListPart> parts = new ArrayList<>();
        for (Slice slice : slices) {
            for (int from = 0; from < slice.objects().size(); from += MAX_PART_OBJECTS) {
                // A view would keep an old list on the heap.
                List<RemoteObject> objects = List.copyOf(
                        slice.objects().subList(from, Math.min(slice.objects().size(), from + MAX_PART_OBJECTS)));
                ListPart part = slice.part() != null ? slice.part() : putPart(folders, revision, objects);
                parts.add(part);
                next.put(objects.get(0).baseOffset(), new Slice(part, objects));
            }
        }
        stored.clear();
        stored.putAll(next);
        return parts;
    }

    /** The name includes a hash, because a put that timed out may take effect after a retry of the same revision. */
    private ListPart putPart(Folders folders, Revision revision, List<RemoteObject> objects)
            throws ObjectStoreException {
        byte[] bytes = Folders.encode(Folders.VERSION, out -> ManifestCodec.writeObjects(out, objects));
        String name = revision + "." + Ids.format(UUID.nameUUIDFromBytes(bytes));
        folders.put(ListPart.folder(folder) + name, bytes);
        return new ListPart(name, bytes.length, 0, objects.size());
    }
}
