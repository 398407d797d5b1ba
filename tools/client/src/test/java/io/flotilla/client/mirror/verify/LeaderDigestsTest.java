package io.flotilla.client.mirror.verify;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.client.FakeKafka;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DigestMirrorRequest;
import io.flotilla.wire.message.DigestMirrorResponse;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** The leader refuses to read the source below the mirror's log start, although the source still has those records. */
class LeaderDigestsTest {
    private static final long END = 10;

    @Test
    void theSourceSkipsWhatTheMirrorDeletesMeanwhile() throws IOException {
        assertThat(skippedAfterRefusal(END)).isEqualTo(END);
    }

    @Test
    void aRefusalThatNoDeletionExplainsIsATruncation() {
        assertThatThrownBy(() -> skippedAfterRefusal(0)).hasMessageContaining("truncated below offset 0");
    }

    private static long skippedAfterRefusal(long mirrorStart) throws IOException {
        try (FakeKafka leader = new FakeKafka().topic("orders", 1)) {
            leader.on(
                    ApiKey.DIGEST_MIRROR,
                    DigestMirrorRequest.class,
                    request -> DigestMirrorResponse.builder()
                            .errorCode((request.offset() < 0 ? ErrorCode.NONE : ErrorCode.OFFSET_OUT_OF_RANGE).code())
                            .startOffset(request.source() ? 0 : mirrorStart)
                            .build());
            try (KafkaClient client = KafkaClient.connect(leader.bootstrap(), 30_000)) {
                Side source = new LeaderDigests(client, "old", new TopicPartition("orders", 0)).side(true);
                Cursor cursor = new Cursor(source, 0, END);
                assertThat(cursor.at(0)).isNull();
                return cursor.deletedTo();
            }
        }
    }
}
