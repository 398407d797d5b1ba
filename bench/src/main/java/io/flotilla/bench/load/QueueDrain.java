package io.flotilla.bench.load;

import io.flotilla.bench.load.clients.PerfTools.Sending;
import io.flotilla.bench.load.clients.ShareLoad;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** How fast a share group drains a queue. Each round reads the same records with a new group. */
@NullMarked
final class QueueDrain extends ResidentMeasurement {
    static final List<Metric> METRICS = List.of(new Metric("records_s", "1/s"), new Metric("cpu_s_per_gb", "s/GB"));

    private int drains;

    @Override
    public void warmUp(Target target) throws IOException {
        long records = target.scaled(1_200_000, 10_000);
        target.createBalancedTopic(ShareLoad.TOPIC, 2);
        target.tools().produce(ShareLoad.TOPIC, records, new Sending(ShareLoad.RECORD_BYTES, -1, 5, 65_536));
        start(target, ShareLoad.class, records);
        new WarmUp("records_s", WarmUp.Better.HIGHER).run(target, () -> measure(target));
    }

    @Override
    public Map<String, Double> measure(Target target) throws IOException {
        target.cluster().configureGroup(ShareLoad.group(drains++), "share.auto.offset.reset", "earliest");
        // A leader that lacks the setting would start the group at the queue's end.
        Idle.sleep(1);
        target.onMeasured().begin();
        return runRound(target);
    }
}
