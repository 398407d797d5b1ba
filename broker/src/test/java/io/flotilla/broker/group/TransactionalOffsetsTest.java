package io.flotilla.broker.group;

import static io.flotilla.broker.group.GroupBed.CHECK_MS;
import static io.flotilla.broker.group.GroupBed.GROUP;
import static io.flotilla.broker.group.GroupBed.RETENTION_MS;
import static io.flotilla.broker.group.GroupBed.offset;
import static io.flotilla.broker.group.GroupBed.partition;
import static io.flotilla.broker.group.GroupBed.topicId;
import static io.flotilla.wire.frame.ErrorCode.ILLEGAL_GENERATION;
import static io.flotilla.wire.frame.ErrorCode.NONE;
import static io.flotilla.wire.frame.ErrorCode.UNKNOWN_MEMBER_ID;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.coordinator.TransactionalWrite;
import io.flotilla.broker.coordinator.VerificationGuard;
import io.flotilla.broker.group.GroupBed.Client;
import io.flotilla.broker.group.classic.JoinResult;
import io.flotilla.broker.group.classic.MemberIdentity;
import io.flotilla.broker.group.offsets.CommittedOffset;
import io.flotilla.broker.group.offsets.TopicPartition;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.record.TransactionMarker;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Offsets that a transaction commits: who may write them, and what happens until its marker. */
class TransactionalOffsetsTest {
    private static final MemberIdentity NO_MEMBER = new MemberIdentity("", null);
    private static final List<TopicPartition> PARTITION = List.of(partition("t", 0));

    private final GroupBed bed = new GroupBed();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNewOwnerWaitsForTheMarkerAlsoAtTheNextCoordinator(boolean commit) {
        commitPlainly(1);
        commitInTransaction(NO_MEMBER, -1, 2);
        bed.failOver();

        assertThat(fetch(true)).isSameAs(CommittedOffset.UNSTABLE);
        assertThat(fetchAll(true)).isSameAs(CommittedOffset.UNSTABLE);
        assertThat(fetch(false).offset()).isEqualTo(1);
        assertThat(fetchAll(false).offset()).isEqualTo(1);
        end(commit);
        assertThat(fetch(true).offset()).isEqualTo(commit ? 2 : 1);
    }

    @Test
    void aMemberOfAFormerGenerationIsFencedButARebalanceStopsNoTransaction() {
        Client member = bed.client("t");
        bed.stabilize(member);
        int former = member.generation;
        Client other = bed.client("t");
        CompletableFuture<JoinResult> joins = other.join();
        member.joined(member.join());
        other.joined(joins);

        assertThat(commitInTransaction(member.identity(), former, 1)).isEqualTo(ILLEGAL_GENERATION);
        assertThat(commitInTransaction(member.identity(), member.generation, 2)).isEqualTo(NONE);
        assertThat(commitInTransaction(NO_MEMBER, -1, 3)).as("an old producer").isEqualTo(NONE);
    }

    @Test
    void whoeverNamesAMemberOrAGenerationIsChecked() {
        bed.stabilize(bed.client("t"));

        assertThat(commitInTransaction(new MemberIdentity("gone", null), -1, 1)).isEqualTo(UNKNOWN_MEMBER_ID);
        assertThat(commitInTransaction(new MemberIdentity("", "gone"), -1, 1)).isEqualTo(UNKNOWN_MEMBER_ID);
        assertThat(commitInTransaction(NO_MEMBER, 1, 1)).isEqualTo(UNKNOWN_MEMBER_ID);
    }

    @Test
    void theLastMemberIsFencedOnceItIsGone() {
        Client member = bed.client("t");
        bed.stabilize(member);
        member.leave();

        assertThat(commitInTransaction(member.identity(), member.generation, 1)).isEqualTo(UNKNOWN_MEMBER_ID);
        assertThat(member.commit("t", 1)).isEqualTo(UNKNOWN_MEMBER_ID);
    }

    @Test
    void aLaterPlainCommitWins() {
        commitInTransaction(NO_MEMBER, -1, 2);
        commitPlainly(1);
        end(true);

        assertThat(fetch(true).offset()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDeletedOffsetDoesNotReturnWithTheMarker(boolean wholeGroup) {
        commitInTransaction(NO_MEMBER, -1, 2);
        if (wholeGroup) {
            assertThat(bed.delete()).isEqualTo(NONE);
        } else {
            bed.ask(machine -> machine.deleteOffsets(GROUP, PARTITION));
        }
        end(true);

        assertThat(fetch(true)).isNull();
    }

    /** The transaction's output would commit without its offset. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nothingExpiresUnderAnOpenTransaction(boolean hadOffset) {
        if (hadOffset) {
            commitPlainly(1);
        }
        commitInTransaction(NO_MEMBER, -1, 2);
        bed.failOver();
        bed.loop.advance(RETENTION_MS + 2 * CHECK_MS);
        end(true);

        assertThat(fetch(true).offset()).isEqualTo(2);
    }

    @Test
    void theCleanupOfADeletedTopicSparesThePendingOffsetOfItsNamesake() {
        var former = new CommitCommand.OffsetToCommit(new TopicPartition("t", topicId("former"), 0), 1, 0, "");
        bed.commit(new CommitCommand(GROUP, NO_MEMBER, -1, -1, false, List.of(former)));
        commitInTransaction(NO_MEMBER, -1, 2);
        bed.host.execute(machine -> machine.topicsDeleted(Map.of("t", topicId("former"))));
        bed.loop.advance(1);
        end(true);

        assertThat(fetch(true).offset()).isEqualTo(2);
    }

    private static CommitCommand command(MemberIdentity member, int generation, long offset) {
        return new CommitCommand(GROUP, member, generation, -1, false, List.of(offset("t", 0, offset, "")));
    }

    private void commitPlainly(long offset) {
        assertThat(bed.commit(command(NO_MEMBER, -1, offset))).containsExactly(NONE);
    }

    private ErrorCode commitInTransaction(MemberIdentity member, int generation, long offset) {
        CompletableFuture<List<ErrorCode>> errors = bed.host.submit(
                GROUP,
                new TransactionalWrite(7, (short) 0, VerificationGuard.NONE),
                machine -> machine.commitInTransaction(command(member, generation, offset)));
        bed.loop.run();
        return errors.getNow(null).get(0);
    }

    private void end(boolean commit) {
        CompletableFuture<Void> written = bed.host.submit(new TransactionMarker(7, (short) 0, commit, 1), 0);
        bed.loop.run();
        assertThat(written).isCompleted();
    }

    private CommittedOffset fetch(boolean requireStable) {
        return bed.ask(machine -> machine.fetch(GROUP, PARTITION, requireStable))
                .get(0);
    }

    private CommittedOffset fetchAll(boolean requireStable) {
        return bed.ask(machine -> machine.fetchAll(GROUP, requireStable))
                .get("t")
                .get(0);
    }
}
