package io.flotilla.registry;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Holds the reference to this module's properties; {@code -Dflotilla.docs.write=true} rewrites their table. */
class ReferenceTest {
    private static final String BEGIN = "<!-- generated from RegistryProperties -->\n";
    private static final String END = "<!-- end of the registry's properties -->";

    @Test
    void thePropertiesAreDocumented() throws IOException {
        Path file = Path.of("../../docs/reference/configuration.md");
        String page = Files.readString(file);
        String table = new RegistryProperties()
                .properties().stream()
                        .map(property -> "| `%s` | %s | %s: %s | %s |\n"
                                .formatted(
                                        property.name(),
                                        property.defaultText() == null
                                                        || property.defaultText()
                                                                .isEmpty()
                                                ? "unset"
                                                : "`" + property.defaultText() + "`",
                                        property.type().label(),
                                        property.allowed(),
                                        property.doc()))
                        .collect(Collectors.joining(
                                "", "\n| Property | Default | Allowed | Meaning |\n|---|---|---|---|\n", "\n"));
        String expected = page.substring(0, page.indexOf(BEGIN)) + BEGIN + table + page.substring(page.indexOf(END));
        if (Boolean.getBoolean("flotilla.docs.write")) {
            Files.writeString(file, expected);
        }
        assertThat(Files.readString(file)).isEqualTo(expected);
    }
}
