package io.flotilla.raft.core;

import static io.flotilla.raft.core.LoneCore.drain;
import static io.flotilla.raft.core.LoneCore.follower;
import static io.flotilla.raft.core.LoneCore.leader;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.raft.message.EntryRef;
import io.flotilla.raft.message.ReadIndexRequest;
import io.flotilla.raft.message.ReadIndexResponse;
import io.flotilla.raft.message.VoteRequest;
import io.flotilla.raft.quorum.Configuration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Every read ends, and in time. What it may see is in the golden scripts. */
class ReadsTest {
    @Test
    void aLateAnswerToAnEarlierReadIsNoneToTheNext() {
        RaftCore core = follower();
        core.readIndex(1);
        ReadIndexRequest first = (ReadIndexRequest) drain(core);
        for (int i = 0; i < 2 * LoneCore.OPTIONS.electionTimeoutTicks(); i++) {
            core.tick();
        }
        assertThat(core.ready().reads()).containsExactly(new ReadResult(1, ReadResult.FAILED));

        core.readIndex(2);
        drain(core);
        core.step(2, new ReadIndexResponse(1, first.number(), true, 1, 1));
        assertThat(core.ready().reads()).isEmpty();
    }

    /** Others keep coming, and get what is there. */
    @Test
    void aReadOfWhatNeverArrivesEndsAllTheSame() {
        RaftCore core = follower();
        List<ReadResult> ended = new ArrayList<>();
        for (int id = 0; id < 4; id++) {
            core.readIndex(id);
            ReadIndexRequest question = (ReadIndexRequest) drain(core);
            core.step(2, new ReadIndexResponse(1, question.number(), true, id == 0 ? 9 : 1, 1));
            for (int i = 0; i < LoneCore.OPTIONS.electionTimeoutTicks() / 2; i++) {
                core.tick();
            }
            ended.addAll(core.ready().reads());
        }
        assertThat(ended).contains(new ReadResult(3, 1), new ReadResult(0, ReadResult.FAILED));
    }

    /** A leader that wants votes leads no more, so there is nobody to wait for. */
    @Test
    void whoseLeaderStandsForElectionIsToldSo() {
        RaftCore core = follower();
        core.readIndex(1);
        drain(core);
        core.step(2, new VoteRequest(2, 1, 1, true, false, 0));
        assertThat(core.ready().reads()).containsExactly(new ReadResult(1, ReadResult.FAILED));
    }

    @Test
    void moreReadersThanMayWaitAreTurnedAway() {
        RaftCore core = leader();
        for (int id = 0; id < 10_000; id++) {
            core.readIndex(id);
        }
        assertThat(core.ready().reads()).isEmpty();
        core.readIndex(10_000);
        assertThat(core.ready().reads()).containsExactly(new ReadResult(10_000, ReadResult.FAILED));
    }

    /** It has not received the entries that added the other voters yet. */
    @Test
    void aFollowerAsksItsLeaderThoughItsLogNamesItTheOnlyVoter() {
        RaftCore core = LoneCore.core(DurableState.fresh(Configuration.of(1)));
        core.nodeUp(2);
        core.step(2, LoneCore.append(1, 0, 0, 1, EntryRef.records(1, 1, 1, 1)));
        drain(core);
        assertThat(core.hasCommittedInTerm()).isFalse();

        core.readIndex(1);
        Ready ready = core.ready();
        assertThat(ready.reads()).isEmpty();
        assertThat(ready.messages()).extracting(Envelope::message).hasExactlyElementsOfTypes(ReadIndexRequest.class);
    }
}
