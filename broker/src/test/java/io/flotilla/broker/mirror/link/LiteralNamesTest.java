package io.flotilla.broker.mirror.link;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

class LiteralNamesTest {
    private static final Set<String> SHOWN = Set.of("orders", "eu-pay");

    @Test
    void namesWithoutAMatchAreMissing() {
        assertThat(LiteralNames.missing("orders|eu.pay|logs.*|audit|a[.]b|c\\.d", SHOWN))
                .containsExactly("audit", "a.b", "c.d");
    }

    @Test
    void aPartOfANameIsNoName() {
        assertThat(LiteralNames.missing("(us|eu|asia)-pay", SHOWN)).isEmpty();
    }
}
