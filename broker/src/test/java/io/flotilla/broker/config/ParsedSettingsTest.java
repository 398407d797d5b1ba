package io.flotilla.broker.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.config.read.ConfigLayers;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ParsedSettingsTest {
    private final ConfigLayers layers = new ConfigLayers(new TreeMap<>(), new TreeMap<>(), new TreeMap<>());
    private final ParsedSettings<Object> cache = new ParsedSettings<>((settings, under) -> new Object());

    @Test
    void thousandsOfOrdinarySettingsStayButNotHundredsOfLongOnes() {
        Object first = parse("first");
        IntStream.range(0, 5_000).forEach(i -> parse("group-" + i));
        assertThat(parse("first")).isSameAs(first);

        IntStream.range(0, 300).forEach(i -> parse(i + "x".repeat(30_000)));
        assertThat(parse("first")).isNotSameAs(first);
    }

    private Object parse(String value) {
        return cache.of(Map.of("retention.hold.groups", value), layers);
    }
}
