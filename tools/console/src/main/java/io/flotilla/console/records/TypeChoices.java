package io.flotilla.console.records;

import io.flotilla.client.records.RecordType;
import io.flotilla.console.schemas.ChosenSubjects;
import io.flotilla.console.web.Links;
import io.flotilla.console.web.Refusal;
import io.flotilla.console.web.Visit;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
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

    /**
     * Returns a URL with the types and subjects that the request has chosen, so that the next page treats keys and values alike.
     *
     * @param url may have a query
     */
    public static String carriedTo(String url, Visit visit) {
        Map<String, String> choices = new LinkedHashMap<>();
        choices.put("keys", typeName(visit, "keys", "keyAs"));
        choices.put("values", typeName(visit, "values", "valueAs"));
        ChosenSubjects.PARAMETERS.forEach(name -> choices.put(name, visit.text(name)));
        String query = choices.entrySet().stream()
                .filter(choice -> !choice.getValue().isEmpty())
                .map(choice -> choice.getKey() + "=" + Links.encode(choice.getValue()))
                .collect(Collectors.joining("&"));
        return query.isEmpty() ? url : url + (url.contains("?") ? "&" : "?") + query;
    }

    /** The notation of an {@link Editable} is the later choice, if it is a type of fixed size. */
    private static String typeName(Visit visit, String field, String notationField) {
        return RecordType.named(visit.text(notationField))
                .filter(type -> type.size() > 0)
                .map(RecordType::toString)
                .orElse(visit.text(field));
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
