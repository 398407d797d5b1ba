package io.flotilla.iceberg.rows;

import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.apache.avro.util.Utf8;
import org.apache.iceberg.StructLike;
import org.jspecify.annotations.Nullable;

/** A row or a struct. Unlike Iceberg's own record, creating one looks nothing up. */
final class Row implements StructLike {
    private final @Nullable Object[] values;

    private Row(@Nullable Object[] values) {
        this.values = values;
    }

    static Row ofNulls(int size) {
        return new Row(new Object[size]);
    }

    static Row of(@Nullable Object... values) {
        return new Row(values);
    }

    @Override
    public int size() {
        return values.length;
    }

    @Override
    public <T> @Nullable T get(int position, Class<T> type) {
        return type.cast(values[position]);
    }

    @Override
    public <T> void set(int position, @Nullable T value) {
        values[position] = value;
    }

    /** Estimates the heap that a value takes. */
    static long heapBytes(@Nullable Object value) {
        if (value == null) {
            return 4;
        }
        long bytes = 32;
        if (value instanceof Utf8 text) {
            bytes += 16L + text.getByteLength();
        } else if (value instanceof String text) {
            bytes += 16 + 2L * text.length();
        } else if (value instanceof ByteBuffer buffer) {
            bytes += 48L + buffer.remaining();
        } else if (value instanceof Row row) {
            for (Object field : row.values) {
                bytes += heapBytes(field);
            }
        } else if (value instanceof Number) {
            return value instanceof BigDecimal ? 96 : 24;
        } else if (value instanceof List<?> list) {
            for (Object element : list) {
                bytes += heapBytes(element);
            }
        } else if (value instanceof Map<?, ?> map) {
            for (Map.Entry<?, ?> entry : map.entrySet()) {
                bytes += 64 + heapBytes(entry.getKey()) + heapBytes(entry.getValue());
            }
        } else if (value instanceof StructLike struct) {
            for (int i = 0; i < struct.size(); i++) {
                bytes += heapBytes(struct.get(i, Object.class));
            }
        }
        return bytes;
    }
}
