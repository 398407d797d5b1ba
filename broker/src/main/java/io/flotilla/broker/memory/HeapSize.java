package io.flotilla.broker.memory;

import java.util.Collection;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** The heap that common values take, in bytes, on a JVM with compressed references. Null takes none. */
public final class HeapSize {
    /** One entry of a hash map or tree map. */
    public static final int ENTRY = 40;

    /** An object with up to three references or ints. */
    public static final int SMALL_OBJECT = 24;

    private static final int ARRAY_HEADER = 16;
    private static final int REFERENCE = 4;
    private static final int ALIGNMENT = 8;
    private static final int COLLECTION = 64;

    /** G1 gives whole regions to an array of half a region or more, which can double its size. The smallest region has 1 MiB. */
    private static final int HUMONGOUS = 512 << 10;

    private HeapSize() {}

    public static long of(@Nullable String text) {
        return text == null ? 0 : SMALL_OBJECT + array((long) text.length() * (isLatin1(text) ? 1 : 2));
    }

    /** Returns the size of a text's characters alone, for a limit that counts the objects by their number. */
    public static long ofCharacters(@Nullable String text) {
        long bytes = text == null ? 0 : (long) text.length() * (isLatin1(text) ? 1 : 2);
        return ARRAY_HEADER + bytes < HUMONGOUS ? bytes : 2 * bytes;
    }

    public static long of(byte @Nullable [] bytes) {
        return bytes == null ? 0 : array(bytes.length);
    }

    /** Returns the size of a list or set with its strings. */
    public static long of(Collection<String> texts) {
        return of(texts, HeapSize::of);
    }

    /** Returns the size of a list or set with its elements. */
    public static <E> long of(Collection<E> elements, ToLongFunction<E> elementBytes) {
        long bytes = COLLECTION + (long) elements.size() * (elements instanceof List ? REFERENCE : ENTRY);
        for (E element : elements) {
            bytes += elementBytes.applyAsLong(element);
        }
        return bytes;
    }

    /** Returns the size of an object with these strings and a few other fields. */
    public static long ofObject(@Nullable String... texts) {
        long bytes = SMALL_OBJECT;
        for (String text : texts) {
            bytes += REFERENCE + of(text);
        }
        return bytes;
    }

    private static long array(long length) {
        long bytes = (ARRAY_HEADER + length + ALIGNMENT - 1) & -ALIGNMENT;
        return bytes < HUMONGOUS ? bytes : 2 * bytes;
    }

    private static boolean isLatin1(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > 0xFF) {
                return false;
            }
        }
        return true;
    }
}
