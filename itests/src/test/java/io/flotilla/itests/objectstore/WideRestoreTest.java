package io.flotilla.itests.objectstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Restores 1,000 partitions to a time at which transfers ran between them. */
@Tag("full")
@NullMarked
@SuppressWarnings("FutureReturnValueIgnored") // A failed send fails the commit.
final class WideRestoreTest {
    private static final int ACCOUNTS = 1_000;
    private static final int PAIRS_PER_TRANSFER = 20;
    private static final Duration PATIENCE = Duration.ofMinutes(5);

    private final Random random = new Random(1);
    /** The postings of each committed transfer, as pairs of account and amount. */
    private final List<List<Map.Entry<Integer, Long>>> transfers = new ArrayList<>();

    @Test
    @Timeout(900)
    void aThousandPartitionsUnderTransfersKeepEverySum(@TempDir Path store) throws IOException {
        try (SavedClusters clusters = new SavedClusters(store)) {
            Map<String, String> properties = Map.of(
                    "remote.storage.backup.interval.ms", "5000",
                    "remote.storage.upload.interval.ms", "5000",
                    "remote.storage.delete.delay.ms", "3600000");
            Cli lost = clusters.start(1, properties);
            lost.out("topic create accounts -p " + ACCOUNTS);
            Instant until = transferAcrossTwoCuts(new Clients(lost.bootstrap()), store);
            clusters.destroy(lost);

            Cli fresh = clusters.start(1, Map.of("remote.storage.backup.interval.ms", "600000"));
            fresh.out("cluster restore --yes --until-time " + until);

            Map<Integer, Long> balances = new HashMap<>();
            int restored = read(new Clients(fresh.bootstrap()), balances);
            System.out.printf(
                    "%d of %d transfers return, in %d accounts%n", restored, transfers.size(), balances.size());
            assertThat(restored).isPositive().isLessThan(transfers.size());
            Map<Integer, Long> expected = new HashMap<>();
            transfers.subList(0, restored).stream()
                    .flatMap(List::stream)
                    .forEach(posting -> expected.merge(posting.getKey(), posting.getValue(), Long::sum));
            assertThat(balances).isEqualTo(expected);
            assertThat(balances.values().stream().mapToLong(Long::longValue).sum())
                    .isZero();
        }
    }

    /** Returns the time of the first of the two cuts. */
    private Instant transferAcrossTwoCuts(Clients clients, Path store) throws IOException {
        try (var teller = clients.producer(Map.of("transactional.id", "teller"))) {
            teller.initTransactions();
            Instant deadline = Instant.now().plus(PATIENCE);
            long warmMs = Long.MAX_VALUE;
            while (cutTimes(store).tailSet(warmMs).size() < 2) {
                assertThat(Instant.now()).as("the wait for two cuts").isBefore(deadline);
                List<Map.Entry<Integer, Long>> postings = new ArrayList<>();
                for (int pair = 0; pair < PAIRS_PER_TRANSFER; pair++) {
                    long amount = 1L + random.nextInt(1_000);
                    postings.add(Map.entry(random.nextInt(ACCOUNTS), amount));
                    postings.add(Map.entry(random.nextInt(ACCOUNTS), -amount));
                }
                teller.beginTransaction();
                postings.forEach(posting -> teller.send(new ProducerRecord<>(
                        "accounts",
                        posting.getKey(),
                        String.valueOf(transfers.size()),
                        posting.getValue().toString())));
                teller.commitTransaction();
                transfers.add(postings);
                warmMs = transfers.size() == 50 ? System.currentTimeMillis() : warmMs;
            }
            return Instant.ofEpochMilli(cutTimes(store).tailSet(warmMs).first());
        }
    }

    private static SortedSet<Long> cutTimes(Path store) throws IOException {
        SortedSet<Long> times = new TreeSet<>();
        for (Path cluster : list(store, "*")) {
            for (Path history : list(cluster, "-history.*")) {
                list(history.resolve("cuts"), "[0-9]".repeat(13))
                        .forEach(cut ->
                                times.add(Long.parseLong(cut.getFileName().toString())));
            }
        }
        return times;
    }

    private static List<Path> list(Path folder, String glob) throws IOException {
        List<Path> found = new ArrayList<>();
        if (Files.isDirectory(folder)) {
            try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder, glob)) {
                entries.forEach(found::add);
            }
        }
        return found;
    }

    /** Sums up each account, and returns the number of transfers up to the last one with a posting. */
    private static int read(Clients clients, Map<Integer, Long> balances) {
        List<TopicPartition> accounts = IntStream.range(0, ACCOUNTS)
                .mapToObj(number -> new TopicPartition("accounts", number))
                .toList();
        int count = 0;
        try (var auditor = clients.consumer(Map.of("isolation.level", "read_committed"))) {
            auditor.assign(accounts);
            auditor.seekToBeginning(accounts);
            Map<TopicPartition, Long> ends = auditor.endOffsets(accounts, PATIENCE);
            Instant deadline = Instant.now().plus(PATIENCE);
            while (accounts.stream().anyMatch(account -> auditor.position(account) < ends.get(account))) {
                assertThat(Instant.now()).as("the read of all accounts").isBefore(deadline);
                for (var posting : auditor.poll(Duration.ofMillis(200))) {
                    balances.merge(posting.partition(), Long.parseLong(posting.value()), Long::sum);
                    count = Math.max(count, Integer.parseInt(posting.key()) + 1);
                }
            }
        }
        return count;
    }
}
