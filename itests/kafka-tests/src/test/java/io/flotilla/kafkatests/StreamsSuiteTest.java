package io.flotilla.kafkatests;

import org.apache.kafka.streams.integration.EOSUncleanShutdownIntegrationTest;
import org.apache.kafka.streams.integration.EosIntegrationTest;
import org.apache.kafka.streams.integration.GlobalKTableEOSIntegrationTest;
import org.apache.kafka.streams.integration.HighAvailabilityTaskAssignorIntegrationTest;
import org.apache.kafka.streams.integration.IQv2EndpointToPartitionsIntegrationTest;
import org.apache.kafka.streams.integration.JoinGracePeriodDurabilityIntegrationTest;
import org.apache.kafka.streams.integration.KTableSourceTopicRestartIntegrationTest;
import org.apache.kafka.streams.integration.KafkaStreamsCloseOptionsIntegrationTest;
import org.apache.kafka.streams.integration.LagFetchIntegrationTest;
import org.apache.kafka.streams.integration.OptimizedKTableIntegrationTest;
import org.apache.kafka.streams.integration.OuterJoinListValueStoreRestorationTest;
import org.apache.kafka.streams.integration.RebalanceIntegrationTest;
import org.apache.kafka.streams.integration.RebalanceProtocolMigrationIntegrationTest;
import org.apache.kafka.streams.integration.RebalanceTaskClosureIntegrationTest;
import org.apache.kafka.streams.integration.RestoreIntegrationTest;
import org.apache.kafka.streams.integration.SmokeTestDriverIntegrationTest;
import org.apache.kafka.streams.integration.StandbyTaskCreationIntegrationTest;
import org.apache.kafka.streams.integration.StandbyTaskEOSIntegrationTest;
import org.apache.kafka.streams.integration.StandbyTaskEOSMultiRebalanceIntegrationTest;
import org.apache.kafka.streams.integration.SuppressionDurabilityIntegrationTest;
import org.junit.platform.suite.api.ConfigurationParameter;
import org.junit.platform.suite.api.SelectClasses;
import org.junit.platform.suite.api.Suite;

/** The classes of {@code kafka-streams-integration-tests} that run against Flotilla. */
@Suite
@SelectClasses({
    // Exactly-once
    EosIntegrationTest.class,
    EOSUncleanShutdownIntegrationTest.class,
    GlobalKTableEOSIntegrationTest.class,
    // Restoration
    RestoreIntegrationTest.class,
    KTableSourceTopicRestartIntegrationTest.class,
    OuterJoinListValueStoreRestorationTest.class,
    LagFetchIntegrationTest.class,
    SuppressionDurabilityIntegrationTest.class,
    JoinGracePeriodDurabilityIntegrationTest.class,
    // Standby tasks
    StandbyTaskCreationIntegrationTest.class,
    StandbyTaskEOSIntegrationTest.class,
    StandbyTaskEOSMultiRebalanceIntegrationTest.class,
    OptimizedKTableIntegrationTest.class,
    HighAvailabilityTaskAssignorIntegrationTest.class,
    IQv2EndpointToPartitionsIntegrationTest.class,
    // Rebalancing
    RebalanceIntegrationTest.class,
    RebalanceProtocolMigrationIntegrationTest.class,
    RebalanceTaskClosureIntegrationTest.class,
    SmokeTestDriverIntegrationTest.class,
    KafkaStreamsCloseOptionsIntegrationTest.class,
})
// The tests of a class share its cluster and topics, so only whole classes run side by side.
@ConfigurationParameter(key = "junit.jupiter.execution.parallel.mode.default", value = "same_thread")
@ConfigurationParameter(key = "junit.jupiter.execution.parallel.mode.classes.default", value = "concurrent")
@ConfigurationParameter(key = "junit.jupiter.execution.parallel.config.fixed.parallelism", value = "3")
@ConfigurationParameter(key = "junit.jupiter.execution.parallel.config.fixed.max-pool-size", value = "3")
@ConfigurationParameter(key = "junit.jupiter.execution.timeout.default", value = "600s")
class StreamsSuiteTest {}
