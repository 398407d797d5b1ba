package io.flotilla.console.records;

import io.flotilla.client.records.RecordType;
import io.flotilla.console.web.Refusal;
import io.flotilla.console.web.Visit;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The choice of a {@link RecordType} in a form. */
@NullMarked
public final class TypeChoices {
    private TypeChoices() {}

    /** Returns the options of a select: some values and labels in turn, and then each type that they lack as a value or a label. */
    public static List<String> optionsAfter(String... first) {
        List<RecordType> given = Arrays.stream(first)
                .flatMap(name -> RecordType.named(name).stream())
                .toList();
        Stream<String> others = Arrays.stream(RecordType.values())
                .filter(type -> !given.contains(type))
                .flatMap(type -> Stream.of(type.toString(), type.toString()));
        return Stream.concat(Arrays.stream(first), others).toList();
    }

    /** Returns the type that a field of the request names, or null if it is empty. Refuses any other text. */
    static @Nullable RecordType chosen(Visit visit, String field) {
        return visit.text(field).isEmpty()
                ? null
                : RecordType.named(visit.text(field))
                        .orElseThrow(() -> Refusal.badInput("'" + field
                                + "' must be int16, int32, int64, float, double, boolean, uuid, string or hex."));
    }
}
