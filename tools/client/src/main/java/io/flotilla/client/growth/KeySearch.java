package io.flotilla.client.growth;

import io.flotilla.client.Isolation;
import io.flotilla.client.Position;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.records.Decoder;
import io.flotilla.client.records.Found;
import io.flotilla.client.records.RecordBrowser;
import io.flotilla.client.records.RecordQuery;
import io.flotilla.client.records.RecordQuery.Direction;
import io.flotilla.client.topics.Topics;
import io.flotilla.wire.frame.ToolClientIds;
import java.util.Map;

/** Looks for a record with a key among a topic's unread ones. Of a large backlog, it reads only the oldest and the newest part. */
final class KeySearch {
    private static final long MAX_BYTES = 16 << 20;
    private static final long MAX_MILLIS = 3_000;

    enum Result {
        FOUND,
        NONE,
        /** The user may not read the topic, or some records could not be read. */
        UNKNOWN
    }

    private KeySearch() {}

    /** Reads on connections that brokers do not list as a reader. The offsets are by partition. */
    static Result from(KafkaClient client, String topic, Map<Integer, Long> offsets) {
        if (!new Topics(client).mayRead(topic)) {
            return Result.UNKNOWN;
        }
        try (KafkaClient reader = client.connectAs(ToolClientIds.SAMPLER, client.timeoutMs())) {
            RecordBrowser.Page oldest =
                    browser(reader, topic, Direction.FORWARD).read(offsets.keySet(), new Position.Start(), offsets);
            Result result = result(oldest);
            return result != Result.NONE || oldest.remaining() == 0
                    ? result
                    : result(browser(reader, topic, Direction.BACKWARD).readSince(offsets.keySet(), oldest.next()));
        }
    }

    private static RecordBrowser browser(KafkaClient client, String topic, Direction direction) {
        RecordQuery keyed = new RecordQuery(
                direction,
                record -> record.key() != null,
                Isolation.READ_UNCOMMITTED,
                1,
                0,
                MAX_BYTES,
                MAX_MILLIS,
                Decoder.NONE);
        return new RecordBrowser(client, topic, keyed);
    }

    private static Result result(RecordBrowser.Page page) {
        if (page.found().stream().anyMatch(found -> found instanceof Found.Preview record && record.key() != null)) {
            return Result.FOUND;
        }
        boolean readNothing = page.covered() == 0 && page.remaining() > 0;
        return page.found().isEmpty() && page.unavailable().isEmpty() && !readNothing ? Result.NONE : Result.UNKNOWN;
    }
}
