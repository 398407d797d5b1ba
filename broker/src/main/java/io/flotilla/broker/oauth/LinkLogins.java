package io.flotilla.broker.oauth;

import io.flotilla.broker.config.properties.LinkTokenProvider;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/** Gives each mirror link of a broker a {@link ServiceLogin}. */
public final class LinkLogins implements LinkTokenProvider {
    /** Does not grow after the start, because a running broker's links keep their properties. */
    private final Map<List<Map<String, String>>, Supplier<String>> bySettings = new ConcurrentHashMap<>();

    @Override
    public Supplier<String> tokens(Map<String, String> properties, Map<String, String> jaasOptions) {
        return bySettings.computeIfAbsent(
                List.of(properties, jaasOptions),
                settings -> new ServiceLogin(properties, jaasOptions, LinkLogins::warn).tokens());
    }

    private static void warn(String warning) {
        LoggerFactory.getLogger(LinkLogins.class).warn("The OAuth login of a mirror link: {}", warning);
    }
}
