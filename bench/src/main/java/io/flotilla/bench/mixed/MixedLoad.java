package io.flotilla.bench.mixed;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.flotilla.bench.mixed.apps.Application;
import io.flotilla.bench.mixed.apps.Application.Topic;
import io.flotilla.bench.mixed.client.Access;
import io.flotilla.bench.mixed.client.Audit;
import io.flotilla.bench.mixed.client.Endpoints;
import io.flotilla.bench.mixed.client.Run;
import java.io.File;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;

/** The program that plays a seed's applications on a running cluster, in a JVM of its own. */
public final class MixedLoad {
    /** For creating topics and finding their leaders. */
    static final int SET_UP_SECONDS = 120;

    private static final int SCRAM_ITERATIONS = 4_096;
    private static final int POLL_MS = 200;
    private static final String METADATA = "the metadata";
    private static final String METRICS = "metrics";

    private final SeedPlan plan;
    private final Run run;
    private final Admin admin;
    private final List<Topic> topics;

    private MixedLoad(SeedPlan plan, Run run, Admin admin) {
        this.plan = plan;
        this.run = run;
        this.admin = admin;
        this.topics = plan.applications().stream()
                .flatMap(application -> application.topics().stream())
                .toList();
    }

    /** Arguments: the seed, the seconds to play, a file with the {@link Endpoints}, and a file for the {@link Outcome}, both in JSON. */
    public static void main(String[] arguments) throws Exception {
        ObjectMapper json = new ObjectMapper();
        int seconds = Integer.parseInt(arguments[1]);
        File endpoints = new File(arguments[2]);
        Run run = new Run(json.readValue(endpoints, Endpoints.class), seconds);
        Map<String, Object> settings = run.endpoints().settings(Access.PLAINTEXT);
        // A retried creation would find its own topics.
        settings.put("request.timeout.ms", SET_UP_SECONDS * 1_000);
        try (Admin admin = Admin.create(settings)) {
            MixedLoad load = new MixedLoad(Draw.plan(Long.parseLong(arguments[0])), run, admin);
            load.setUp();
            try (QuietProcess quiet = new QuietProcess(seconds, endpoints)) {
                json.writeValue(new File(arguments[3]), load.play(quiet));
            }
        }
    }

    private Outcome play(QuietProcess quiet) throws Exception {
        Map<String, Run.Task> tasks = new LinkedHashMap<>();
        for (Application application : plan.others()) {
            tasks.put(application.name(), application.prepare(run));
        }
        quiet.awaitReady();
        // Its consumer has created the offsets topic.
        awaitPreferredLeaders();
        List<MetricsWatch> watches =
                run.endpoints().metricsPorts().stream().map(MetricsWatch::new).toList();
        for (MetricsWatch watch : watches) {
            watch.scrape();
        }
        Map<String, Long> epochsBefore = leaderEpochs();
        CoreWatch cores = new CoreWatch(run, quiet.pid());

        quiet.begin();
        run.begin();
        tasks.forEach(run::spawn);
        watches.forEach(watch -> run.spawn(METRICS, () -> watch.watch(run)));
        run.spawn(METRICS, cores::watch);
        run.awaitTasks();

        Map<String, Long> epochsAfter = leaderEpochs();
        watches.forEach(watch -> run.attempt(METRICS, watch::scrape));
        run.attempt(METRICS, cores::sample);
        List<BrokerFigures> brokers =
                watches.stream().map(MetricsWatch::figures).toList();
        Map<String, Long> lost =
                new Audit(run, topics.stream().collect(Collectors.toMap(Topic::name, Topic::unit))).findLost();
        QuietProcess.Result result = quiet.awaitResult();
        return new Outcome(
                result.acknowledgements(),
                result.deliveries(),
                run.work(),
                union(run.errors(), result.clientErrors()),
                union(lost, result.lost()),
                elections(epochsBefore, epochsAfter, brokers),
                brokers,
                result.waits(),
                cores.cores());
    }

    private static Map<String, Long> union(Map<String, Long> some, Map<String, Long> others) {
        Map<String, Long> all = new TreeMap<>(some);
        all.putAll(others);
        return all;
    }

    /** Each new leader epoch is an election, unless the balancer transferred the leadership. */
    static long elections(Map<String, Long> before, Map<String, Long> after, List<BrokerFigures> brokers) {
        long epochs = before.entrySet().stream()
                .mapToLong(old -> after.getOrDefault(old.getKey(), old.getValue()) - old.getValue())
                .sum();
        return Math.max(
                0,
                epochs
                        - brokers.stream()
                                .mapToLong(BrokerFigures::leaderTransfers)
                                .sum());
    }

    private void setUp() throws ExecutionException, InterruptedException, IOException, TimeoutException {
        ScramCredentialInfo scram = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, SCRAM_ITERATIONS);
        admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(
                        Endpoints.USER, scram, run.endpoints().password())))
                .all()
                .get();
        admin.createTopics(topics.stream()
                        .map(topic -> new NewTopic(topic.name(), topic.partitions(), (short) topic.replicas())
                                .configs(topic.config()))
                        .toList())
                .all()
                .get();
        awaitPreferredLeaders();
        // Kafka names a leader before that broker has created the log.
        admin.listOffsets(partitions().keySet().stream()
                        .collect(Collectors.toMap(partition -> partition, _ -> OffsetSpec.latest())))
                .all()
                .get();
    }

    private void awaitPreferredLeaders() throws IOException, InterruptedException, TimeoutException {
        while (!preferredReplicasLead()) {
            if (run.now() > SET_UP_SECONDS) {
                throw new TimeoutException("some partitions lack their preferred leader or an in-sync replica");
            }
            Thread.sleep(POLL_MS);
        }
    }

    private boolean preferredReplicasLead() throws IOException {
        Map<TopicPartition, MetadataResponsePartition> partitions = partitions();
        return topics.stream().allMatch(topic -> partitions.containsKey(new TopicPartition(topic.name(), 0)))
                && partitions.values().stream()
                        .allMatch(partition ->
                                partition.leaderId() == partition.replicaNodes().get(0)
                                        && partition.isrNodes().size()
                                                == partition.replicaNodes().size());
    }

    private Map<TopicPartition, MetadataResponsePartition> partitions() throws IOException {
        Map<TopicPartition, MetadataResponsePartition> all = new HashMap<>();
        for (var topic : run.metadata(null)) {
            topic.partitions()
                    .forEach(partition ->
                            all.put(new TopicPartition(topic.name(), partition.partitionIndex()), partition));
        }
        return all;
    }

    private Map<String, Long> leaderEpochs() throws IOException, ExecutionException, InterruptedException {
        Map<String, Long> epochs = new HashMap<>();
        partitions()
                .forEach((name, partition) -> epochs.put(name.toString(), (long) Math.max(0, partition.leaderEpoch())));
        epochs.put(METADATA, admin.describeMetadataQuorum().quorumInfo().get().leaderEpoch());
        return epochs;
    }
}
