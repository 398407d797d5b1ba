package io.flotilla.broker.controller.rules;

import io.flotilla.broker.config.Cordon;
import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.broker.metadata.ConfigResource;
import io.flotilla.wire.frame.ErrorCode;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Refuses a change of {@code cordoned.log.dirs} that would not cordon what it names. Immutable.
 *
 * @param logDirs the directories of the brokers that have just named theirs
 */
@NullMarked
public record CordonRules(Map<Integer, List<Path>> logDirs) {
    private static final String NAME = BrokerProperties.CORDONED_LOG_DIRS.name();

    /** Checks the settings of one broker, or of all. An entry that was set before may stay, even if its directory has gone. */
    public void check(ConfigResource resource, Map<String, String> before, Map<String, String> after) {
        List<String> old = entries(before);
        Cordon cordon = new Cordon(entries(after));
        if (old.containsAll(cordon.entries())) {
            return;
        }
        List<Path> known = logDirs.entrySet().stream()
                .filter(broker -> resource.isAllBrokers() || broker.getKey() == resource.brokerId())
                .flatMap(broker -> broker.getValue().stream())
                .toList();
        cordon.problem(known, old).ifPresent(problem -> {
            String silent = known.isEmpty() ? ". The broker has not named its directories; try again once it runs" : "";
            // Kafka has this code for brokers.
            throw new Refusal(ErrorCode.INVALID_REQUEST, NAME + " " + problem + silent);
        });
    }

    private static List<String> entries(Map<String, String> settings) {
        return BrokerProperties.CORDONED_LOG_DIRS.parse(settings.getOrDefault(NAME, ""));
    }
}
