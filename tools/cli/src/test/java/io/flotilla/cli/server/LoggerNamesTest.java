package io.flotilla.cli.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.core.joran.spi.JoranException;
import io.flotilla.broker.env.LogLevels;
import java.io.ByteArrayInputStream;
import java.lang.reflect.Field;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Operators name loggers in their files and scripts, so a class that moves keeps its logger's name. */
class LoggerNamesTest {
    private static final String BROKER = "io.flotilla.broker.";

    private final LogLevels levels = LogLevels.find().orElseThrow();

    @ParameterizedTest
    @CsvSource({
        "AuthenticationComponent, features.connections.AuthenticationComponent",
        "BoundListeners, features.connections.BoundListeners",
        "BrokerParts, core.BrokerParts",
        "ControllerComponent, features.cluster.ControllerComponent",
        "InSyncComponent, features.partitions.InSyncComponent",
        "InitialUsers, features.connections.InitialUsers",
        "MetadataBirth, core.MetadataBirth",
        "Readiness, core.Readiness",
        "RestoreComponent, objectstore.cluster.StateBackups",
        "TierComponent, objectstore.components.TierComponent",
        "api.internal.ForceReplicaHandler, maintenance.ForceReplicaHandler",
        "controller.EvenFactorPolicy, controller.rules.EvenFactorPolicy",
        "controller.NewSettings, controller.rules.NewSettings",
        "controller.client.BrokerRegistrar, metadata.client.BrokerRegistrar",
        "controller.client.TopicCreator, metadata.client.TopicCreator",
        "coordinator.topic.FeatureGate, internaltopic.FeatureGate",
        "features.MaintenanceComponent, features.partitions.MaintenanceComponent",
        "features.MemoryComponent, features.monitoring.MemoryComponent",
        "group.Rebalances, group.classic.Rebalances",
        "maintenance.RestoreRecovery, recovery.RestoreRecovery",
        "membership.Reconciler, replica.Reconciler",
        "remote.Downloads, objectstore.read.Downloads",
        "remote.StoreHealth, objectstore.read.StoreHealth",
        "replica.ElectionLog, replica.report.ElectionLog",
        "replica.ProducerLimit, replica.produce.ProducerLimit",
        "security.authn.IssuerKeys, authn.IssuerKeys",
        "security.authn.KerberosService, authn.KerberosService",
        "security.authn.LoginEvents, authn.LoginEvents",
        "share.state.ShareStateMachine, sharestate.ShareStateMachine",
        "tier.AuditSchedule, objectstore.write.AuditSchedule",
        "tier.DeletedTopics, objectstore.write.DeletedTopics",
        "tier.MergeRecovery, objectstore.write.MergeRecovery",
        "tier.PartitionCopy, objectstore.write.PartitionCopy",
        "tier.Takeover, objectstore.write.Takeover",
        "tier.TieredPartition, objectstore.write.TieredPartition",
        "tier.TieredRepair, objectstore.write.TieredRepair",
        "tier.backup.Folders, objectstore.backup.Folders",
        "tier.generation.Download, objectstore.generation.Download",
        "txn.partition.HangingTransactions, txnpartition.HangingTransactions"
    })
    void aLevelUnderTheOldNameTakesEffect(String oldName, String className)
            throws ReflectiveOperationException, JoranException {
        String name = BROKER + oldName;
        Field field = Class.forName(BROKER + className).getDeclaredField("LOG");
        field.setAccessible(true);
        Logger logger = (Logger) field.get(null);
        try {
            assertThat(levels.all())
                    .as("the loggers that an admin client may change")
                    .containsKey(name);
            levels.set(name, "FATAL");
            assertThat(logger.isErrorEnabled()).isFalse();

            readLogbackFile("<configuration><logger name='" + name + "' level='TRACE'/></configuration>");
            assertThat(logger.isTraceEnabled()).isTrue();
        } finally {
            levels.set(name, null);
        }
    }

    private static void readLogbackFile(String xml) throws JoranException {
        JoranConfigurator configurator = new JoranConfigurator();
        configurator.setContext((LoggerContext) LoggerFactory.getILoggerFactory());
        configurator.doConfigure(new ByteArrayInputStream(xml.getBytes(UTF_8)));
    }
}
