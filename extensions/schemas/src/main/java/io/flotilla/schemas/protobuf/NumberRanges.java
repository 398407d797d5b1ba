package io.flotilla.schemas.protobuf;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Reserved numbers.
 *
 * @param max the number that the text calls {@code max}
 */
record NumberRanges(List<Range> ranges, int max) {
    /** Includes both ends. */
    record Range(int first, int last) {
        String print(int max) {
            return first == last
                    ? Integer.toString(first)
                    : first + " to " + (last == max ? "max" : Integer.toString(last));
        }
    }

    private static final Comparator<Range> BY_START = Comparator.comparingInt(Range::first);

    static NumberRanges reserved(DescriptorProto message) {
        return new NumberRanges(
                message.getReservedRangeList().stream()
                        .map(range -> new Range(range.getStart(), range.getEnd() - 1))
                        .toList(),
                DescriptorRules.MAX_FIELD_NUMBER);
    }

    static NumberRanges reserved(EnumDescriptorProto type) {
        return new NumberRanges(
                type.getReservedRangeList().stream()
                        .map(range -> new Range(range.getStart(), range.getEnd()))
                        .toList(),
                Integer.MAX_VALUE);
    }

    /** Sorts the ranges and joins those that touch. */
    NumberRanges merged() {
        List<Range> merged = new ArrayList<>();
        for (Range range : ranges.stream().sorted(BY_START).toList()) {
            int end = merged.size() - 1;
            if (end >= 0 && range.first() <= merged.get(end).last() + 1L) {
                merged.set(
                        end,
                        new Range(
                                merged.get(end).first(),
                                Math.max(merged.get(end).last(), range.last())));
            } else {
                merged.add(range);
            }
        }
        return new NumberRanges(merged, max);
    }

    /** Only for {@link #merged} ranges. */
    boolean contains(int number) {
        int found = Collections.binarySearch(ranges, new Range(number, number), BY_START);
        return found >= 0 || (found < -1 && ranges.get(-found - 2).last() >= number);
    }

    String print() {
        return ranges.stream().map(range -> range.print(max)).collect(Collectors.joining(", "));
    }
}
