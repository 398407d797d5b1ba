package io.flotilla.log.remote;

import java.util.ArrayList;
import java.util.List;

/**
 * One entry of a {@link Manifest}: an object that holds whole batches of a range of offsets, followed by their indexes. It takes 80
 * bytes of heap, because the entries of a manifest share their origin.
 *
 * @param baseOffset offset of the first record
 * @param endOffset offset after the last record
 * @param term the term of the leader that uploaded it; its batches may be of earlier terms
 * @param nonce the random part of its name
 * @param size bytes of the whole object
 * @param indexBytes bytes at the end of the object that hold its indexes; a reader gets them with one ranged read
 * @param maxTimestamp the largest timestamp of its records, or -1
 * @param uploadedMs when it was uploaded; retention counts from here if no record has a timestamp
 */
public record RemoteObject(
        Origin origin,
        long baseOffset,
        long endOffset,
        int term,
        long nonce,
        long size,
        int indexBytes,
        long maxTimestamp,
        long uploadedMs) {
    public RemoteObject {
        if (baseOffset < 0 || endOffset <= baseOffset || indexBytes < 0 || size < indexBytes) {
            throw new IllegalArgumentException("Invalid object: offsets " + baseOffset + " to " + endOffset + ", "
                    + size + " bytes, " + indexBytes + " of them indexes");
        }
    }

    public ObjectName name() {
        return new ObjectName(baseOffset, endOffset, term, nonce);
    }

    /** Its key in the {@link ObjectStore}. */
    public String key() {
        return origin.prefix() + name();
    }

    /** Its key if it belongs to a {@link Generation}. */
    public String copyKey() {
        return origin.copyPrefix() + name();
    }

    /** The bytes of its batches. */
    public long dataBytes() {
        return size - indexBytes;
    }

    /** The time from which {@code retention.ms} counts. */
    public long newestMs() {
        return maxTimestamp >= 0 ? maxTimestamp : uploadedMs;
    }

    /** Returns an entry for this object's offsets below another. No object has its key, so a leader must replace it with a copy. */
    RemoteObject placeholderBelow(long offset) {
        return new RemoteObject(
                origin, baseOffset, offset, term, nonce, indexBytes, indexBytes, maxTimestamp, uploadedMs);
    }

    /** Whether it stands for the start of a merged object within which a forced recovery ended. It has no size of its own. */
    public boolean isPlaceholder() {
        return dataBytes() == 0;
    }

    /** Returns a view of those objects of a sorted list that end after an offset. */
    public static List<RemoteObject> endingAfter(List<RemoteObject> objects, long offset) {
        int low = 0;
        int high = objects.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (objects.get(middle).endOffset() <= offset) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return objects.subList(low, objects.size());
    }

    /** Returns a list in which this object has replaced those whose offsets it holds. */
    public List<RemoteObject> replaceRunIn(List<RemoteObject> objects) {
        List<RemoteObject> result = new ArrayList<>(objects.size());
        for (RemoteObject object : objects) {
            if (object.endOffset <= baseOffset || object.baseOffset >= endOffset) {
                result.add(object);
            } else if (object.baseOffset == baseOffset) {
                result.add(object.origin.equals(origin) ? withOrigin(object.origin) : this);
            }
        }
        return result;
    }

    RemoteObject withOrigin(Origin shared) {
        return new RemoteObject(shared, baseOffset, endOffset, term, nonce, size, indexBytes, maxTimestamp, uploadedMs);
    }
}
