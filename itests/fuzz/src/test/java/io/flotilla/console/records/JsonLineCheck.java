package io.flotilla.console.records;

import io.flotilla.fuzz.Fuzz;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** The console colors and folds any text without losing a character. */
public final class JsonLineCheck {
    private JsonLineCheck() {}

    public static void check(String text) {
        List<String> shown = new ArrayList<>();
        unfold(JsonLine.of(text), shown);
        Fuzz.check(shown.equals(text.lines().toList()), "the console shows another text");
    }

    private static void unfold(List<JsonLine> lines, List<String> shown) {
        for (JsonLine line : lines) {
            shown.add(line.pieces().stream().map(JsonLine.Piece::text).collect(Collectors.joining()));
            unfold(line.inside(), shown);
        }
    }
}
