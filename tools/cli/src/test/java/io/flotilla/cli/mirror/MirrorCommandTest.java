package io.flotilla.cli.mirror;

import static io.flotilla.client.mirror.MirrorAnswers.copying;
import static io.flotilla.client.mirror.MirrorAnswers.link;
import static io.flotilla.client.mirror.MirrorAnswers.orders;
import static io.flotilla.client.mirror.MirrorAnswers.ordersWithCut;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.cli.CommandFixture;
import io.flotilla.client.FakeKafka;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.message.AlterMirrorRequest;
import io.flotilla.wire.message.AlterMirrorResponse;
import io.flotilla.wire.message.DescribeMirrorsRequest;
import io.flotilla.wire.message.DescribeMirrorsResponse;
import io.flotilla.wire.message.DescribeMirrorsResponse.Link;
import io.flotilla.wire.message.DescribeMirrorsResponse.Notice;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** {@code flotilla mirror}, against answers that are hard to get from real brokers. */
class MirrorCommandTest extends CommandFixture {
    private FakeKafka kafka;

    @BeforeEach
    void start() throws IOException {
        kafka = new FakeKafka().topic("orders", 2).supports("flotilla.version", 8);
        kafka.on(
                ApiKey.ALTER_MIRROR,
                AlterMirrorRequest.class,
                request -> AlterMirrorResponse.builder()
                        .sourceClusterId("kafka-id")
                        .topics(List.of("orders"))
                        .build());
    }

    @AfterEach
    void stop() throws IOException {
        kafka.close();
    }

    @Test
    void anUpdateSendsOnlyWhatWasGiven() {
        assertThat(mirror("create old --topics o.* --groups .* --acls --rate 2m"))
                .isZero();
        assertThat(mirror("update old --no-acls")).isZero();
        assertThat(mirror("update old --rate unlimited")).isZero();

        assertThat(kafka.requests(AlterMirrorRequest.class))
                .containsExactly(
                        new AlterMirrorRequest(
                                "old", (byte) 0, "o.*", ".*", (byte) 1, 2 << 20, false, false, false, false),
                        new AlterMirrorRequest("old", (byte) 1, null, null, (byte) 0, 0, false, false, false, false),
                        new AlterMirrorRequest("old", (byte) 1, null, null, (byte) -1, -1, false, false, false, false));
    }

    @Test
    void refusesWrongUsage() {
        assertThat(List.of(
                        "create old",
                        "update old",
                        "update old --rate 0",
                        "update old --rate 99999999999999999g",
                        "promote old --cancel --no-wait"))
                .allSatisfy(arguments -> assertThat(mirror(arguments)).isEqualTo(2));
        assertThat(kafka.requests(AlterMirrorRequest.class)).isEmpty();
    }

    @Test
    void aClusterAtAnOlderFormatIsNotChanged() {
        kafka.supports("flotilla.version", 7);

        assertThat(mirror("pause old")).isEqualTo(1);

        assertThat(err()).contains("needs a Flotilla cluster at format version 8 or newer");
        assertThat(kafka.requests(AlterMirrorRequest.class)).isEmpty();
    }

    @Test
    void statusShowsProgressAndKeepsTheSourcesTextOnItsLine() {
        reports(link(orders(0, 2, copying(0, 25, 100).lagMs(42_000).skippedOffsets(3), copying(1, 0, 0)))
                .coordinating(true)
                .notices(List.of(new Notice("group", "a\nProblem: forged", "it has local members"))));

        assertThat(mirror("status old")).isZero();

        assertThat(out()).isEqualToNormalizingNewlines("""
                Link old  active  source cluster kafka-id
                Topics orders.*  groups none  ACLs no  rate unlimited
                TOPIC   STAGE      STATE    PARTITIONS  COPIED  LAG  BEHIND  SOURCE SEEN
                orders  mirroring  copying  2           25%     75   42 s    -
                Lost: the source deleted 3 offsets of orders before they were copied
                A failover now loses at least 75 records, and aborts 0 open transactions.
                Not copied: group a\\nProblem: forged: it has local members
                """);
    }

    @Test
    void aPartitionWithoutAReportIsUnknown() {
        reports(link(orders(0, 2, copying(0, 5, 5))));

        assertThat(mirror("status --partitions")).isZero();
        assertThat(mirror("status --json")).isZero();
        assertThat(mirror("status other")).isEqualTo(1);

        assertThat(out())
                .containsPattern("orders-1 +unknown +- +- +- +-")
                .contains("Problem: orders-1: unknown: no leader has reported")
                .containsPattern("\"state\": \"unknown\",\\s+\"percentCopied\": null,\\s+\"lag\": null");
        assertThat(err()).contains("there is no mirror link other");
    }

    @Test
    void withACutThePreviewAndTheStatusShowBothChoices() {
        reports(link(ordersWithCut(
                System.currentTimeMillis() - 630_000,
                copying(0, 25, 100)
                        .transactional(true)
                        .heldOffset(18)
                        .cutEnd(20)
                        .openTransactions(1),
                copying(1, 7, 7))));

        assertThat(mirror("failover old")).isZero();
        assertThat(mirror("status --json")).isZero();

        assertThat(out())
                .containsPattern(
                        "A failover now ends at a cut from 1\\d min ago. It loses at least 80 records, and splits no")
                .contains("With `--newest-records`, it loses at least 75 records, and aborts 1 open transaction.")
                .contains("Add --yes to do it", "\"recordsBeyondCut\": 5", "\"heldOffset\": 18")
                .doesNotContain("aborted in another");
    }

    @Test
    void aCutDoesNotConcernMirrorsThatKeepAllRecords() {
        reports(link(ordersWithCut(1, copying(0, 25, 100))));

        assertThat(mirror("status old")).isZero();

        assertThat(out()).contains("A failover now loses at least 75 records").doesNotContain("cut");
    }

    @Test
    void transactionsWithoutACutNeedTheNewestRecords() {
        reports(link(orders(0, 1, copying(0, 5, 12).transactional(true))));

        assertThat(mirror("failover old")).isZero();
        assertThat(out()).contains("needs a choice", "Add --newest-records --yes to do it");
        assertThat(mirror("failover old --newest-records")).isZero();

        assertThat(out()).contains("Add --yes to do it");
        assertThat(kafka.requests(AlterMirrorRequest.class))
                .extracting(AlterMirrorRequest::newestRecords)
                .containsExactly(false, true);
    }

    @Test
    void withoutYesNothingChanges() {
        long seenMs = System.currentTimeMillis() - 630_000;
        reports(link(orders(
                0, 1, copying(0, 5, 12).state((byte) 3).sourceSeenMs(seenMs).openTransactions(2))));

        assertThat(mirror("promote old")).isZero();
        assertThat(mirror("failover old")).isZero();

        assertThat(kafka.requests(AlterMirrorRequest.class)).hasSize(2).allMatch(AlterMirrorRequest::dryRun);
        assertThat(out())
                .contains("This would promote 1 topic", "committed in one partition and aborted in another")
                .containsPattern("orders +source unavailable +7 +1\\d min ago +2");
    }

    @Test
    void promoteWaitsUntilTheTopicIsOpen() {
        reports(link(orders(0, 1)), link(orders(1, 1, copying(0, 5, 12))), link(orders(3, 1)));

        assertThat(mirror("promote old --without-groups --yes")).isZero();

        assertThat(out()).containsSubsequence("Armed", "waiting for 7 records to be copied", "Promoted 1 topic");
    }

    @Test
    void aTimeoutLeavesThePromotionArmed() {
        reports(link(orders(1, 1, copying(0, 5, 5))));

        assertThat(mirror("promote old --without-groups --yes --timeout-ms 1")).isEqualTo(1);

        assertThat(err()).contains("waiting for the source's producers to stop", "The promotion stays armed");
        assertThat(kafka.requests(AlterMirrorRequest.class))
                .extracting(AlterMirrorRequest::dryRun)
                .containsExactly(true, false);
    }

    @Test
    void promoteDoesNotWaitForAStoppedTopic() {
        reports(link(
                orders(1, 1, copying(0, 9, 5).state((byte) 4).cause("diverged").problem("the source truncated"))));

        assertThat(mirror("promote old --without-groups --yes")).isEqualTo(1);

        assertThat(out()).contains("Problem: orders-0: stopped (diverged): the source truncated");
        assertThat(err()).contains("orders stopped copying", "flotilla mirror failover");
    }

    /** Answers with these in turn, and then keeps to the last. */
    private void reports(Link.Builder... links) {
        AtomicInteger asked = new AtomicInteger();
        kafka.on(
                ApiKey.DESCRIBE_MIRRORS,
                DescribeMirrorsRequest.class,
                request -> DescribeMirrorsResponse.builder()
                        .links(List.of(links[Math.min(asked.getAndIncrement(), links.length - 1)].build()))
                        .build());
    }

    private int mirror(String arguments) {
        return flotilla(("mirror " + arguments + " -b " + kafka.bootstrap()).split(" "));
    }
}
