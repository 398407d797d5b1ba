package io.flotilla.cli;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.flotilla.broker.Broker;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.testing.Await;
import io.flotilla.testing.FreePorts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** What four brokers in this JVM log from their start, through a decommission, to their stop. */
@Tag("full")
class DecommissionLogTest extends CommandFixture {
    private static final int PARTITIONS = 120;

    private final Logger logger = (Logger) LoggerFactory.getLogger("io.flotilla");
    private final Level before = logger.getLevel();
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private final List<Broker> brokers = new ArrayList<>();

    @AfterEach
    void stop() {
        stopBrokers();
        logger.detachAppender(log);
        logger.setLevel(before);
    }

    @Test
    void aPlannedDecommissionLogsNoErrorAndFewPartitions() throws Exception {
        logger.setLevel(Level.INFO);
        log.start();
        logger.addAppender(log);
        String address = startBrokers();
        Await.until(
                "the topic is created",
                () -> flotilla("topic", "create", "orders", "-p", "" + PARTITIONS, "-r", "3", "-b", address) == 0);

        assertThat(flotilla("broker", "decommission", "4", "--yes", "--wait", "-b", address))
                .as(err())
                .isZero();
        brokers.get(3).closed().get(60, TimeUnit.SECONDS);
        stopBrokers();

        assertThat(log.list).filteredOn(line -> line.getLevel() == Level.ERROR).isEmpty();
        List<String> lines =
                log.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
        assertThat(lines)
                .anyMatch(line -> line.startsWith("Broker 4 has been decommissioned"))
                .anyMatch(line -> line.contains("changed their members"))
                .anyMatch(line -> line.contains("more replicas"))
                .noneMatch(line -> line.contains("(..)") || line.contains("io.netty"));
        assertThat(lines).filteredOn(line -> line.startsWith("orders-")).hasSizeLessThan(PARTITIONS);
    }

    /** Returns the address of broker 1. */
    private String startBrokers() throws Exception {
        List<String> addresses =
                List.of(FreePorts.address(), FreePorts.address(), FreePorts.address(), FreePorts.address());
        for (int id = 1; id <= addresses.size(); id++) {
            BrokerConfig config = BrokerConfig.of(Map.of(
                    "node.id", Integer.toString(id),
                    "controller.quorum.voters",
                            "1@%s,2@%s,3@%s".formatted(addresses.subList(0, 3).toArray()),
                    "listeners", "PLAINTEXT://" + addresses.get(id - 1),
                    "metrics.listener", FreePorts.address(),
                    "log.dirs", "/data"));
            brokers.add(Broker.start(config, new MemoryFileSystem()));
        }
        for (Broker broker : brokers) {
            broker.ready().get(60, TimeUnit.SECONDS);
        }
        return addresses.get(0);
    }

    private void stopBrokers() {
        brokers.stream().map(Broker::stop).toList().forEach(CompletableFuture::join);
        brokers.forEach(Broker::shutdown);
    }
}
