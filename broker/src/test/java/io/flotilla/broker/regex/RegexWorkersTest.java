package io.flotilla.broker.regex;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RegexWorkersTest {
    /** Counts as costly, though it fails at a text's first character. */
    private static final String LARGEST = "a{1000}".repeat(32) + "a{750}|b*";

    private static final String LONGEST_TOPIC = "b".repeat(249);

    private final Queue<Runnable> pool = new ArrayDeque<>();
    private final RegexWorkers workers = new RegexWorkers(pool::add);

    private CompletableFuture<List<String>> filter(String user, String regex, List<String> texts) {
        return workers.client(user, "127.0.0.1").filter(regex, texts.iterator(), text -> true);
    }

    @Test
    void costlySearchesTakeOneThreadAndDelayAnotherClientByTwoTurns() {
        List<String> topics = Collections.nCopies(3, LONGEST_TOPIC);
        var costly = Stream.generate(() -> filter("greedy", LARGEST, topics))
                .limit(4)
                .toList();
        var modest = filter("modest", "b+", topics);
        assertThat(pool).hasSize(1);

        for (int turn = 0; turn < 3; turn++) {
            pool.remove().run();
        }
        assertThat(modest).isCompletedWithValue(topics);
        assertThat(costly).noneMatch(CompletableFuture::isDone);

        while (!pool.isEmpty()) {
            pool.remove().run();
        }
        assertThat(costly).allSatisfy(search -> assertThat(search).isCompletedWithValue(topics));
    }

    @Test
    void onlyASmallExpressionMayMatchAVeryLongText() {
        List<String> ids = List.of("b".repeat(Short.MAX_VALUE));
        var large = filter("user", LARGEST, ids);
        var small = filter("user", "b+", ids);
        pool.remove().run();
        pool.remove().run();

        assertThatThrownBy(() -> large.getNow(null)).hasMessageContaining("too large for a name of 32767 characters");
        assertThat(small).isCompletedWithValue(ids);
    }
}
