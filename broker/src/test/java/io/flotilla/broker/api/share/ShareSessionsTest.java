package io.flotilla.broker.api.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ShareFetchRequest;
import io.flotilla.wire.message.ShareFetchResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The life of share sessions. */
final class ShareSessionsTest extends ShareFixture {
    private static ErrorCode refusal(CompletableFuture<ShareFetchResponse> answer) {
        assertThat(answer).isDone();
        return ErrorCode.of(answer.join().errorCode());
    }

    @Test
    void requestsMustFollowTheSessionsEpochs() {
        Member member = new Member();
        assertThat(error(member.send(1, 0, 0, (byte) 1))).isEqualTo(ErrorCode.SHARE_SESSION_NOT_FOUND);
        assertThat(member.fetch()).isEmpty();
        assertThat(error(member.send(0, 0, 0, (byte) 1))).isEqualTo(ErrorCode.INVALID_SHARE_SESSION_EPOCH);
        assertThat(error(member.send(2, 0, 0, (byte) 1))).isEqualTo(ErrorCode.INVALID_SHARE_SESSION_EPOCH);
        assertThat(member.fetch()).isEmpty();
        member.close();
        assertThat(refusal(member.send(member.request()))).isEqualTo(ErrorCode.SHARE_SESSION_NOT_FOUND);
    }

    /** The first case is KAFKA-19485. */
    @Test
    void invalidRequestsOpenNoSession() {
        Member member = new Member();
        assertThat(List.of(
                        member.request(new ShareFetchRequest.AcknowledgementBatch(0, 0, List.of((byte) 1))),
                        member.request().groupId(null),
                        member.request().memberId(""),
                        member.request().shareAcquireMode((byte) 2),
                        member.request().isRenewAck(true)))
                .allMatch(request -> refusal(member.send(request.shareSessionEpoch(0))) == ErrorCode.INVALID_REQUEST);
        shareVersion = 0;
        assertThat(refusal(member.send(member.request().shareSessionEpoch(0))))
                .isEqualTo(ErrorCode.UNSUPPORTED_VERSION);
        assertThat(member.broker.sessions().size()).isZero();
    }

    /** The request without partitions is KAFKA-17210. */
    @Test
    void aSessionRemembersItsPartitionsUntilItForgetsThem() {
        Member member = new Member();
        assertThat(member.fetch()).isEmpty();
        produce(1);
        assertThat(ranges(member.send(member.request().topics(List.of())))).containsExactly("0-0#1");
        produce(1);
        var forgotten = new ShareFetchRequest.ForgottenTopic(KEY.partition().topicId(), List.of(0));
        assertThat(ranges(member.send(member.request().topics(List.of()).forgottenTopicsData(List.of(forgotten)))))
                .isEmpty();
        member.close();
        assertThat(new Member().fetch()).containsExactly("0-0#2", "1-1#1");
    }

    /** KAFKA-19972. */
    @Test
    void aRecordThatCrashesEveryConsumerRunsOutOfDeliveries() {
        produce(1);
        for (int delivery = 1; delivery <= 5; delivery++) {
            Member member = new Member();
            assertThat(member.fetch()).containsExactly("0-0#" + delivery);
            member.broker.sessions().disconnected(member.client.connection());
        }
        assertThat(new Member().fetch()).isEmpty();
    }

    @Test
    void theFetchOfAClosedConnectionTakesNoRecords() {
        Member gone = new Member();
        var waiting = gone.send(gone.request());
        gone.broker.sessions().disconnected(gone.client.connection());
        produce(1);
        assertThat(ranges(waiting)).isEmpty();
        assertThat(new Member().fetch()).containsExactly("0-0#1");
    }

    @Test
    void aClosingRequestAcknowledgesBeforeItReleases() {
        produce(2);
        Member member = new Member();
        assertThat(member.fetch()).containsExactly("0-1#1");
        assertThat(error(member.send(-1, 0, 0, (byte) 1))).isEqualTo(ErrorCode.NONE);
        assertThat(new Member().fetch()).containsExactly("1-1#2");
    }

    @Test
    void aFullBrokerRefusesNewMembersAfterTheirWait() {
        Member first = new Member();
        assertThat(first.fetch()).isEmpty();
        for (int i = 1; i < MAX_SESSIONS; i++) {
            assertThat(new Member().fetch()).isEmpty();
        }
        Member late = new Member();
        var answer = late.send(late.request());
        assertThat(answer).isNotDone();
        cluster.loop.advance(WAIT_MS);
        assertThat(refusal(answer)).isEqualTo(ErrorCode.SHARE_SESSION_LIMIT_REACHED);

        first.epoch = 0;
        assertThat(first.fetch()).as("a member may replace its session").isEmpty();
    }
}
