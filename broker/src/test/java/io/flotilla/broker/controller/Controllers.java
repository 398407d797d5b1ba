package io.flotilla.broker.controller;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.controller.budget.MetadataBudget;
import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.coordinator.Timers;
import io.flotilla.broker.group.GroupCoordinators;
import io.flotilla.broker.memory.MemoryPlan;
import io.flotilla.broker.metadata.FeatureSupport;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.MetadataLoader;
import io.flotilla.broker.metadata.TestLiveness;
import io.flotilla.wire.message.RegisterBrokerRequest;
import io.flotilla.wire.record.Record;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;

/** A controller whose commands take effect at once, with the log it would have written. */
public final class Controllers {
    final ClusterController machine;
    final TestLiveness live = new TestLiveness(0, 100);
    public final List<Record> log = new ArrayList<>();

    private final Map<Object, Supplier<? extends Outcome<?>>> timers = new LinkedHashMap<>();

    /** Timers that fire only in {@link #runTimer}. */
    private final class ManualTimers implements Timers {
        @Override
        public void schedule(Object key, long delayMs, Supplier<? extends Outcome<?>> command) {
            timers.put(key, command);
        }

        @Override
        public void execute(Supplier<? extends Outcome<?>> command) {
            timers.put(command, command);
        }

        @Override
        public void cancel(Object key) {
            timers.remove(key);
        }
    }

    /** No brokers yet; broker 0 is alive. */
    Controllers(Map<String, String> properties) {
        this(1, properties);
    }

    /** @param term in which the controller leads */
    Controllers(int term, Map<String, String> properties) {
        this(term, properties, MemoryPlan.fixed(() -> 0));
    }

    Controllers(int term, Map<String, String> properties, MemoryPlan memory) {
        Map<String, String> all = new TreeMap<>(properties);
        all.put("node.id", "0");
        all.putIfAbsent("num.network.threads", "1");
        all.putIfAbsent("controller.quorum.voters", "0@127.0.0.1:9092,1@b:1,2@c:1,3@d:1,4@e:1");
        BrokerConfig config = BrokerConfig.of(all);
        machine = new ClusterController(
                term,
                new ManualTimers(),
                config,
                List.of(GroupCoordinators.topic(config)),
                live,
                new SplittableRandom(42),
                null,
                List::of,
                false,
                config.eventLoops(),
                new MetadataLoader(),
                new MetadataBudget(memory, config));
    }

    /** This many brokers, numbered from 0, registered and alive, with default properties. */
    public static Controllers withBrokers(int count) {
        return withBrokers(count, Map.of());
    }

    public static Controllers withBrokers(int count, Map<String, String> properties) {
        Controllers controller = new Controllers(properties);
        for (int id = 0; id < count; id++) {
            controller.join(id);
        }
        return controller;
    }

    /** Registers a live broker. */
    public void join(int id) {
        live.connected(id, 100);
        run(machine -> machine.registerBroker(registration(id, 100)));
    }

    /** Starts the registration of a broker of this release that holds the feature levels. */
    public static RegisterBrokerRequest.Builder heldAtFloor() {
        return RegisterBrokerRequest.builder()
                .features(FeatureSupport.ofThisRelease(true).toList(RegisterBrokerRequest.Feature::new))
                .holdsLevels(true);
    }

    public static RegisterBrokerRequest registration(int id, long incarnation) {
        return heldAtFloor()
                .brokerId(id)
                .incarnation(incarnation)
                .clusterId(null)
                .host("host-" + id)
                .port(9092)
                .rack(null)
                .build();
    }

    public <R> R run(Function<ClusterController, Outcome<R>> command) {
        Outcome<R> outcome = command.apply(machine);
        for (MachineRecord record : outcome.records()) {
            Record appended = new Record(
                    log.size(),
                    0,
                    Unpooled.wrappedBuffer(record.key()),
                    Unpooled.wrappedBuffer(record.value()),
                    List.of());
            log.add(appended);
            machine.replay(appended);
        }
        return outcome.response();
    }

    /** Runs the oldest timer, and returns whether there was one. */
    boolean runTimer() {
        if (timers.isEmpty()) {
            return false;
        }
        Outcome<?> outcome = timers.remove(timers.keySet().iterator().next()).get();
        run(machine -> outcome);
        return true;
    }

    /** A leader of a later term that has this log without what came from an offset on. */
    Controllers afterLossFrom(int end, int term) {
        Controllers next = new Controllers(term, Map.of());
        log.subList(0, end).forEach(record -> {
            next.log.add(record);
            next.machine.replay(record);
        });
        return next;
    }

    public MetadataImage image() {
        return machine.image();
    }
}
