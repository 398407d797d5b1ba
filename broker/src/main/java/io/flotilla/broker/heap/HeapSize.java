package io.flotilla.broker.heap;

import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the heap that a value takes, in bytes, with everything that it refers to. It follows records, collections and maps, and
 * counts a shared object once for each reference. Thread-safe.
 */
public final class HeapSize {
    /** One entry of a hash map or tree map. */
    public static final int ENTRY = 40;

    private static final int HEADER = 16;
    private static final int FIELD = 6;
    private static final int SMALL_OBJECT = 24;
    private static final int COLLECTION = 64;

    /** G1 gives whole regions to an array of half a region or more, which can double its size. The smallest region has 1 MiB. */
    private static final int HUMONGOUS = 512 << 10;

    private static final ClassValue<Layout> LAYOUTS = new ClassValue<>() {
        @Override
        protected Layout computeValue(Class<?> type) {
            RecordComponent[] components = type.getRecordComponents();
            List<Method> references = Arrays.stream(components)
                    .filter(component -> !component.getType().isPrimitive())
                    .map(RecordComponent::getAccessor)
                    .toList();
            references.forEach(accessor -> accessor.setAccessible(true));
            return new Layout(HEADER + FIELD * components.length, references);
        }
    };

    private record Layout(int ownBytes, List<Method> references) {}

    /** An object that estimates its own size. Any other class that is no record or collection counts as a small object. */
    public interface Measured {
        long heapBytes();
    }

    private HeapSize() {}

    /** Returns the estimate, which is 0 for null. The value must have no cycles. */
    public static long of(@Nullable Object value) {
        if (value == null || value instanceof Enum) {
            return 0;
        } else if (value instanceof String text) {
            return SMALL_OBJECT + array((long) text.length() * (isLatin1(text) ? 1 : 2));
        } else if (value instanceof byte[] bytes) {
            return array(bytes.length);
        } else if (value instanceof Measured measured) {
            return measured.heapBytes();
        } else if (value instanceof Record) {
            return ofRecord(value);
        } else if (value instanceof Collection<?> elements) {
            return COLLECTION + sum(elements) + (long) elements.size() * (value instanceof List ? FIELD : ENTRY);
        } else if (value instanceof Map<?, ?> map) {
            return of(map.keySet()) + sum(map.values());
        }
        return SMALL_OBJECT;
    }

    /** Returns the estimate for a map's entry with its key and value, which is 0 if the value is null. */
    public static long ofEntry(Object key, @Nullable Object value) {
        return value == null ? 0 : ENTRY + of(key) + of(value);
    }

    private static long sum(Collection<?> values) {
        long bytes = 0;
        for (Object value : values) {
            bytes += of(value);
        }
        return bytes;
    }

    private static long ofRecord(Object value) {
        Layout layout = LAYOUTS.get(value.getClass());
        long bytes = layout.ownBytes();
        try {
            for (Method accessor : layout.references()) {
                bytes += of(accessor.invoke(value));
            }
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot read a " + value.getClass(), e);
        }
        return bytes;
    }

    private static long array(long length) {
        long bytes = HEADER + length;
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
