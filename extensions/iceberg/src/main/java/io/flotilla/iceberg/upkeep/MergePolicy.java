package io.flotilla.iceberg.upkeep;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableProperties;

/**
 * Chooses which small files of one partition to merge. A merge has at least five times the rows of its largest file, so both the copies of
 * a row and the files that remain grow only with the logarithm of the partition's rows.
 */
final class MergePolicy {
    private static final int MIN_GROWTH = 5;
    private static final long SMALL_BYTES = 16 << 20;

    // A merge stops growing at either limit.
    private static final long ENOUGH_BYTES = 128 << 20;
    private static final int ENOUGH_FILES = 100;

    private MergePolicy() {}

    /** Files below this size are small. */
    static long smallBytes(TableMetadata table) {
        return Math.min(
                SMALL_BYTES,
                table.propertyAsLong(TableProperties.WRITE_TARGET_FILE_SIZE_BYTES, Long.MAX_VALUE) / MIN_GROWTH);
    }

    /** Returns the sources of each merge. No file is in two. */
    static List<List<DataFile>> merges(List<DataFile> small) {
        List<DataFile> rest = small.stream()
                .sorted(Comparator.comparingLong(DataFile::recordCount))
                .toList();
        List<List<DataFile>> merges = new ArrayList<>();
        for (int count = firstMerge(rest); count > 0; count = firstMerge(rest)) {
            merges.add(rest.subList(0, count));
            rest = rest.subList(count, rest.size());
        }
        return merges;
    }

    private static int firstMerge(List<DataFile> ascending) {
        int count = 0;
        long rows = 0;
        long bytes = 0;
        for (int i = 0; i < ascending.size() && (count == 0 || (i < ENOUGH_FILES && bytes < ENOUGH_BYTES)); i++) {
            DataFile largest = ascending.get(i);
            rows += largest.recordCount();
            bytes += largest.fileSizeInBytes();
            if (rows >= MIN_GROWTH * largest.recordCount()) {
                count = i + 1;
            }
        }
        return count;
    }
}
