package io.flotilla.broker.lag;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.wire.message.ListReadersResponse.Fetched;
import io.flotilla.wire.message.ListReadersResponse.Fetcher;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class GrouplessReaderTest {
    private static Fetcher fetcher(String user, String client, int minutes, long offset, long ageMs) {
        return new Fetcher(user, client, new UUID(1, 1), minutes, List.of(new Fetched(0, offset, ageMs)));
    }

    private static List<Long> offsets(Fetcher... fetchers) {
        return GrouplessReader.merge(List.of(fetchers)).stream()
                .map(reader -> reader.positions().get(0).offset())
                .toList();
    }

    @Test
    void aUserIsOneReaderWhoseLastFetchCounts() {
        assertThat(offsets(fetcher("etl", "old", 60, 90, 5_000), fetcher("etl", "replay", 60, 7, 10)))
                .containsExactly(7L);
    }

    @Test
    void aBriefLookDoesNotMoveAJob() {
        assertThat(offsets(fetcher("etl", "job", 10, 7, 5_000), fetcher("etl", "kcat", 9, 90, 10)))
                .containsExactly(7L);
    }

    @Test
    void withoutLoginsTheClientTellsReadersApart() {
        assertThat(offsets(fetcher("ANONYMOUS", "a", 60, 7, 5_000), fetcher("ANONYMOUS", "b", 60, 90, 10)))
                .containsExactly(7L, 90L);
    }
}
