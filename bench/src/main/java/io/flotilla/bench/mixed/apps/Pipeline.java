package io.flotilla.bench.mixed.apps;

import io.flotilla.bench.mixed.client.Access;
import io.flotilla.bench.mixed.client.Audit;
import io.flotilla.bench.mixed.client.Run;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Kafka's producers write to a topic, and Kafka's consumers read it.
 *
 * @param config of the topic
 * @param startPercent when the clients start
 */
public record Pipeline(
        String name,
        Access access,
        int partitions,
        Map<String, String> config,
        int startPercent,
        Writers writers,
        Readers readers)
        implements Application {
    /**
     * The producers.
     *
     * @param lifetimeSeconds after which a new client replaces each, or {@link #FOREVER}
     * @param perSecond records of all clients together, or {@link #FLAT_OUT}
     * @param keys how many keys there are; 0 sends records without one
     * @param skew 1 draws all keys alike; higher values prefer the first
     * @param perTransaction records; 0 without transactions
     * @param indexPartitions of a second topic, in which the same client announces each record with short ones; 0 for none
     */
    public record Writers(
            int clients,
            int lifetimeSeconds,
            int perSecond,
            int recordBytes,
            Batching batching,
            int keys,
            int skew,
            int perTransaction,
            int indexPartitions) {
        public static final int FOREVER = Integer.MAX_VALUE;
        public static final int FLAT_OUT = Integer.MAX_VALUE;

        String describe() {
            return clients + " producers"
                    + (lifetimeSeconds == FOREVER ? "" : " that live " + lifetimeSeconds + " s")
                    + (perSecond == FLAT_OUT ? ", flat out" : ", " + perSecond + " records/s")
                    + ", %d B each, batch.size %d, linger.ms %d, codec %s"
                            .formatted(recordBytes, batching.bytes(), batching.lingerMs(), batching.codec())
                    + (keys == 0 ? "" : ", " + keys + " keys with skew " + skew)
                    + (perTransaction == 0 ? "" : ", " + perTransaction + " to a transaction")
                    + (indexPartitions == 0 ? "" : ", with short records to " + indexPartitions + " index partitions");
        }
    }

    /** A producer's {@code batch.size}, {@code linger.ms} and {@code compression.type}. */
    public record Batching(int bytes, int lingerMs, String codec) {}

    /**
     * The consumers.
     *
     * @param protocol the {@code group.protocol}, for those in a consumer group
     */
    public record Readers(int clients, Habit habit, String protocol) {}

    /** How consumers read. */
    public enum Habit {
        TAIL("tail"),
        REPLAY("replay from the start"),
        SEEK("seek by time"),
        STALL("stall between polls"),
        COMMIT_EACH("commit each record"),
        QUEUE("share a queue");

        private final String text;

        Habit(String text) {
            this.text = text;
        }
    }

    public boolean isCompacted() {
        return "compact".equals(config.get("cleanup.policy"));
    }

    String indexTopic() {
        return name + "-index";
    }

    @Override
    public String describe() {
        String settings = config.entrySet().stream()
                .map(setting -> ", " + setting)
                .sorted()
                .collect(Collectors.joining());
        return "from %d %%, %s, %d partitions%s; %s; %d consumers %s"
                .formatted(
                        startPercent,
                        access,
                        partitions,
                        settings,
                        writers.describe(),
                        readers.clients(),
                        readers.habit().text);
    }

    @Override
    public List<Topic> topics() {
        Topic main = new Topic(
                name, partitions, REPLICAS, config, isCompacted() ? Audit.Unit.COMPACTED_RECORD : Audit.Unit.RECORD);
        return writers.indexPartitions() == 0
                ? List.of(main)
                : List.of(main, new Topic(indexTopic(), writers.indexPartitions(), Audit.Unit.RECORD));
    }

    @Override
    public Run.Task prepare(Run run) throws ExecutionException, InterruptedException {
        if (readers.habit() == Habit.QUEUE) {
            try (Admin admin = Admin.create(run.endpoints().settings(Access.PLAINTEXT))) {
                AlterConfigOp earliest = new AlterConfigOp(
                        new ConfigEntry("share.auto.offset.reset", "earliest"), AlterConfigOp.OpType.SET);
                admin.incrementalAlterConfigs(
                                Map.of(new ConfigResource(ConfigResource.Type.GROUP, name), List.of(earliest)))
                        .all()
                        .get();
            }
        }
        return () -> {
            run.sleepUntil(run.at(startPercent));
            for (int i = 0; i < writers.clients(); i++) {
                run.spawn(name, new PipelineWriter(run, this, i));
            }
            for (int i = 0; i < readers.clients(); i++) {
                run.spawn(name, new PipelineReader(run, this, i));
            }
        };
    }
}
