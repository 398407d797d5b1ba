package io.flotilla.kafkatests;

import io.flotilla.broker.replica.Replica;
import java.util.Map;
import java.util.Optional;
import kafka.cluster.Partition;
import kafka.server.KafkaBroker;
import kafka.server.KafkaConfig;
import kafka.server.ReplicaManager;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.metadata.BrokerState;
import org.apache.kafka.metadata.MetadataCache;
import org.apache.kafka.storage.internals.log.UnifiedLog;
import org.mockito.Mockito;
import org.mockito.stubbing.Answer;
import scala.Option;
import scala.jdk.javaapi.OptionConverters;

/**
 * Shows a Flotilla broker as the {@link KafkaBroker} that Kafka's tests stop, start and inspect. Every answer comes from the
 * broker's real state; a method that is not listed here throws {@link UnsupportedOperationException}.
 */
final class BrokerFacade {
    private BrokerFacade() {}

    static KafkaBroker of(Node node, ClusterAdapter cluster) {
        return facade(
                KafkaBroker.class,
                Map.of(
                        "startup", call -> run(() -> cluster.startBroker(node.id())),
                        "shutdown", call -> run(node.machine()::stop),
                        "awaitShutdown", call -> run(node.machine()::stop),
                        "isShutdown", call -> node.running().isEmpty(),
                        // Kafka's broker stays in SHUTTING_DOWN once it has stopped.
                        "brokerState",
                                call -> node.running().isEmpty() ? BrokerState.SHUTTING_DOWN : BrokerState.RUNNING,
                        "boundPort", call -> node.clientPort(),
                        "config", call -> config(node),
                        "metadataCache", call -> metadataCache(node),
                        "replicaManager", call -> replicaManager(node)));
    }

    private static KafkaConfig config(Node node) {
        return facade(KafkaConfig.class, Map.of("brokerId", call -> node.id(), "logDirs", call -> node.logDirs()));
    }

    private static MetadataCache metadataCache(Node node) {
        return facade(MetadataCache.class, Map.of("getAliveBrokerNodes", call -> {
            String listener = call.<ListenerName>getArgument(0).value();
            return node.running().stream()
                    .flatMap(broker -> broker.image().brokers().values().stream())
                    .filter(broker -> broker.address(listener) != null)
                    .map(broker -> new org.apache.kafka.common.Node(
                            broker.id(),
                            broker.address(listener).host(),
                            broker.address(listener).port()))
                    .toList();
        }));
    }

    private static ReplicaManager replicaManager(Node node) {
        return facade(
                ReplicaManager.class,
                Map.of(
                        "localLog", call -> log(node.replica(call.getArgument(0))),
                        "onlinePartition",
                                call -> OptionConverters.toScala(
                                        node.replica(call.getArgument(0)).map(BrokerFacade::partition))));
    }

    private static Partition partition(Replica replica) {
        return facade(
                Partition.class,
                Map.of(
                        "leaderIdIfLocal",
                        call -> replica.isLeading() ? Option.apply(replica.leaderId()) : Option.empty()));
    }

    private static Option<UnifiedLog> log(Optional<Replica> replica) {
        return OptionConverters.toScala(replica.map(
                open -> facade(UnifiedLog.class, Map.of("highWatermark", call -> open.highWatermark()))));
    }

    private static Object run(Runnable action) {
        action.run();
        return null;
    }

    private static <T> T facade(Class<T> type, Map<String, Answer<?>> methods) {
        Answer<?> dispatch = call -> {
            String name = call.getMethod().getName();
            if (name.equals("toString")) {
                return type.getSimpleName();
            }
            if (!methods.containsKey(name)) {
                throw new UnsupportedOperationException("Flotilla has no " + type.getSimpleName() + "." + name);
            }
            return methods.get(name).answer(call);
        };
        return Mockito.mock(type, Mockito.withSettings().stubOnly().defaultAnswer(dispatch));
    }
}
