package io.flotilla.bench.mixed.apps;

import static java.util.stream.Collectors.toMap;

import io.flotilla.bench.mixed.client.Access;
import io.flotilla.bench.mixed.client.Audit;
import io.flotilla.bench.mixed.client.Run;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** Thousands of groups that commit offsets in turn, and a lag exporter that lists the groups and reads their offsets. */
public record ScrapedGroups(String name, Access access, int groups, int partitions) implements Application {
    private static final int RECORDS = 100;
    private static final int GROUPS_PER_STEP = 100;

    @Override
    public String describe() {
        return "%s: %d groups commit %d partitions each, and a scraper reads them"
                .formatted(access, groups, partitions);
    }

    @Override
    public List<Topic> topics() {
        return List.of(new Topic(name, partitions, Audit.Unit.BATCH));
    }

    /** Writes records, so that the brokers have lag to measure for their metrics. */
    @Override
    public Run.Task prepare(Run run) throws IOException, InterruptedException {
        MemoryRecords batch = LogLines.batch(new Random(groups), "none", RECORDS);
        for (var leader : run.partitionsByLeader(name).entrySet()) {
            Fleet.write(run, name, leader, batch, 1);
        }
        return () -> {
            try (Admin admin = Admin.create(run.endpoints().settings(access))) {
                for (int percent = 0; run.sleepUntil(run.at(percent)); percent++) {
                    commitAndScrape(run, admin, percent);
                }
            }
        };
    }

    private void commitAndScrape(Run run, Admin admin, int step) throws ExecutionException, InterruptedException {
        var specs = IntStream.range(step * GROUPS_PER_STEP, (step + 1) * GROUPS_PER_STEP)
                .boxed()
                .collect(toMap(n -> name + "-" + n % groups, n -> new ListConsumerGroupOffsetsSpec()));
        var commits = specs.keySet().stream()
                .map(id ->
                        admin.alterConsumerGroupOffsets(id, offsets(id, step)).all());
        KafkaFuture.allOf(commits.toArray(KafkaFuture<?>[]::new)).get();
        var found = admin.listConsumerGroupOffsets(specs).all().get();
        if (!specs.keySet().stream().allMatch(id -> offsets(id, step).equals(found.get(id)))) {
            run.error(name, "a committed offset is wrong");
        }
        var listed = admin.listGroups().all().get().stream().filter(group -> specs.containsKey(group.groupId()));
        if (listed.count() < specs.size()) {
            run.error(name, "a group is not listed");
        }
        run.count(name, "scraped groups", found.size());
    }

    private Map<TopicPartition, OffsetAndMetadata> offsets(String group, int step) {
        var offset = new OffsetAndMetadata(Math.floorMod(group.hashCode() + step, RECORDS));
        return IntStream.range(0, partitions).boxed().collect(toMap(n -> new TopicPartition(name, n), n -> offset));
    }
}
