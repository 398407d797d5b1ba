package io.flotilla.console.records;

import io.flotilla.client.records.Found;
import io.flotilla.console.search.HeaderField;
import org.jspecify.annotations.NullMarked;

/** How a page writes the value of a header. */
@NullMarked
public final class HeaderText {
    private HeaderText() {}

    /** Returns the number in one of Spring's numeric headers, and otherwise the value as the rendering writes it. */
    public static String of(Found.Header header, Rendering rendering) {
        return rendering == Rendering.HEX
                ? rendering.inline(header.value())
                : new HeaderField(header.name()).text(header.value());
    }
}
