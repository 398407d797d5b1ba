package io.flotilla.broker.api.admin;

import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.broker.controller.rules.CordonRules;
import io.flotilla.wire.message.DescribeLogDirsResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the log directories that a cordon may name, which the metadata does not hold. Thread-safe.
 *
 * @param survey asks every broker for its directories, and leaves out those that do not answer
 */
@NullMarked
public record CordonTargets(Supplier<CompletableFuture<SortedMap<Integer, DescribeLogDirsResponse>>> survey) {
    /** Returns the rules for a request that changes these settings. Asks the brokers only if the cordon is among them. */
    CompletableFuture<CordonRules> rulesFor(Stream<String> settings) {
        if (settings.noneMatch(BrokerProperties.CORDONED_LOG_DIRS.name()::equals)) {
            return CompletableFuture.completedFuture(new CordonRules(Map.of()));
        }
        return survey.get().thenApply(answers -> {
            Map<Integer, List<Path>> logDirs = new TreeMap<>();
            answers.forEach((broker, answer) -> logDirs.put(
                    broker,
                    answer.results().stream().map(dir -> Path.of(dir.logDir())).toList()));
            return new CordonRules(logDirs);
        });
    }
}
