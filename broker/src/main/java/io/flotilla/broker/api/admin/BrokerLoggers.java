package io.flotilla.broker.api.admin;

import io.flotilla.broker.env.LogLevels;
import io.flotilla.broker.metadata.ConfigResource;
import io.flotilla.broker.request.ApiException;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeConfigsResponse;
import io.flotilla.wire.message.IncrementalAlterConfigsRequest;
import io.flotilla.wire.message.IncrementalAlterConfigsRequest.Config;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This broker's log levels as a configuration resource (KIP-412). Changes last until the process ends. Thread-safe; refuses
 * with {@link ApiException}.
 */
@NullMarked
public final class BrokerLoggers {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerLoggers.class);
    private static final List<String> LEVELS = List.of("TRACE", "DEBUG", "INFO", "WARN", "ERROR", "FATAL");
    private static final byte SET = 0;
    private static final byte DELETE = 1;
    /** Kafka's DYNAMIC_BROKER_LOGGER_CONFIG. */
    private static final byte SOURCE = 6;

    private final int nodeId;
    private final Optional<LogLevels> levels;

    /** Without levels, as in a program that embeds the broker and logs in its own way, the broker has no loggers. */
    public BrokerLoggers(int nodeId, Optional<LogLevels> levels) {
        this.nodeId = nodeId;
        this.levels = levels;
    }

    List<DescribeConfigsResponse.Config> describe(ConfigResource resource, Predicate<String> wanted) {
        checkThisBroker(resource);
        return levels.stream()
                .flatMap(found -> found.all().entrySet().stream())
                .filter(logger -> wanted.test(logger.getKey()))
                .map(logger -> DescribeConfigsResponse.Config.builder()
                        .name(logger.getKey())
                        .value(logger.getValue())
                        .configSource(SOURCE)
                        .build())
                .toList();
    }

    /** Makes all changes, or none if it refuses one. */
    void alter(IncrementalAlterConfigsRequest.Resource resource, boolean validateOnly) {
        checkThisBroker(new ConfigResource(resource.resourceType(), resource.resourceName()));
        Set<String> loggers =
                levels.<Set<String>>map(found -> found.all().keySet()).orElse(Set.of());
        resource.configs().forEach(change -> check(change, loggers));
        if (validateOnly) {
            return;
        }
        for (Config change : resource.configs()) {
            String level = change.configOperation() == SET ? change.value() : null;
            LOG.warn("Setting the log level of {} to {}", change.name(), level == null ? "that of its parent" : level);
            levels.orElseThrow().set(change.name(), level);
        }
    }

    private static void check(Config change, Set<String> loggers) {
        if (change.configOperation() != SET && change.configOperation() != DELETE) {
            throw new ApiException(ErrorCode.INVALID_REQUEST, "A log level can only be set or deleted");
        }
        if (change.configOperation() == SET && change.value() == null) {
            throw new ApiException(ErrorCode.INVALID_REQUEST, "Logger '" + change.name() + "' needs a level");
        }
        if (!loggers.contains(change.name())) {
            throw new ApiException(
                    ErrorCode.INVALID_CONFIG,
                    "Logger '" + change.name() + "' does not exist; describe the broker's loggers to list them");
        }
        if (change.configOperation() == DELETE && change.name().equals(LogLevels.ROOT)) {
            throw new ApiException(
                    ErrorCode.INVALID_REQUEST, "The root logger's level cannot be deleted; set it instead");
        }
        if (change.configOperation() == SET && !LEVELS.contains(change.value())) {
            throw new ApiException(
                    ErrorCode.INVALID_CONFIG,
                    "'" + change.value() + "' is no log level; use one of " + String.join(", ", LEVELS));
        }
    }

    private void checkThisBroker(ConfigResource resource) {
        if (resource.brokerId() != nodeId) {
            throw new ApiException(
                    ErrorCode.INVALID_REQUEST,
                    "This is broker %d; send requests for the loggers of broker '%s' to that broker"
                            .formatted(nodeId, resource.name()));
        }
    }
}
