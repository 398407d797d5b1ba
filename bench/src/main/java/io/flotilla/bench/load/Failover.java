package io.flotilla.bench.load;

import io.flotilla.bench.load.clients.FailoverLoad;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** How long acknowledgements stay away when a broker dies, and whether any record is lost or stored twice. */
final class Failover implements Measurement {
    private static final int TIMEOUT_SECONDS = 300;

    /** The kill comes after a quarter, and Kafka needs more than ten seconds to notice it. */
    private static final int SECONDS = 20;

    private int topics;

    /** A new topic gives the broker that the last round killed its share of the leaders. */
    @Override
    public Map<String, Double> measure(Target target) throws IOException {
        if (topics > 0) {
            target.cluster().launchDeadBrokers();
            target.cluster().awaitCaughtUp();
        }
        String topic = "bench-failover-" + topics++;
        target.createBalancedTopic(topic, FailoverLoad.PARTITIONS);
        int seconds = target.count(SECONDS, 4);
        List<Long> pids = target.cluster().pids();
        target.onMeasured().begin();
        long victim = pids.get(pids.size() - 1);
        return target.run(FailoverLoad.class, TIMEOUT_SECONDS, topic, seconds, victim, seconds / 4);
    }
}
