package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.flotilla.log.DamageSweep.Case;
import io.flotilla.log.StoppedReplica.Content;
import io.flotilla.log.StoppedReplica.History;
import io.flotilla.log.StoppedReplica.Tail;
import io.flotilla.log.fs.memory.FileDamage;
import io.flotilla.log.meta.LastStop;
import io.flotilla.log.verdict.LossEvidence;
import io.flotilla.log.verdict.VoteVerdict;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

/** No damage to one file lets a replica vote without what it acknowledged, and each part of the rule is needed for that. */
@Tag("ci")
class DamageSweepTest {

    private final Logger logger = (Logger) LoggerFactory.getLogger("io.flotilla");
    private final Level level = logger.getLevel();

    @BeforeEach
    void silenceRecovery() {
        logger.setLevel(Level.OFF);
    }

    @AfterEach
    void restoreLogging() {
        logger.setLevel(level);
    }

    @ParameterizedTest
    @EnumSource
    void aSampleOfTheSweepFindsNoViolation(Content content) throws IOException {
        Random random = Seeds.random(content.name().hashCode());
        assertThat(violations(content, any -> random.nextInt(100) == 0)).isEmpty();
    }

    @Tag("full")
    @ParameterizedTest
    @EnumSource
    void theWholeSweepFindsNoViolation(Content content) throws IOException {
        assertThat(violations(content, any -> true)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "AMBIGUOUS_TAIL,       PADDED,        MID_SEGMENT, false, POWER_LOST, .log,               GARBLED_SECTOR",
        "AMBIGUOUS_TAIL,       PLAIN,         AT_SNAPSHOT, false, POWER_LOST, .log,               ZEROED_END",
        "AMBIGUOUS_REDO_FRAME, PLAIN,         MID_SEGMENT, true,  POWER_LOST, .journal,           FLIPPED_BIT",
        "LOST_WRITE_CACHE,     WRITE_CACHING, MID_SEGMENT, false, POWER_LOST, last-stop,          DELETED",
        "SHORT_LOG,            PLAIN,         MID_SEGMENT, false, CLEAN,      .log,               TRUNCATED",
        "SHORT_LOG,            PLAIN,         BEFORE_ROLL, true,  KILLED,     .log,               DELETED",
        "CORRUPT_TAIL,         PLAIN,         MID_SEGMENT, false, KILLED,     .log,               FLIPPED_BIT",
        "LOST_END,             PLAIN,         MID_SEGMENT, false, POWER_LOST, .log,               ZEROED_END",
        "MISSING_LOG,          PLAIN,         MID_SEGMENT, false, CLEAN,      topic-0,            DELETED",
        "UNIDENTIFIED_LOG,     PLAIN,         MID_SEGMENT, true,  POWER_LOST, partition.metadata, DELETED",
        "LOST_REDO_JOURNAL,    PLAIN,         MID_SEGMENT, true,  POWER_LOST, .journal,           DELETED",
        "LOST_REDO_JOURNAL,    PLAIN,         MID_SEGMENT, true,  POWER_LOST, .journal,           TRUNCATED",
        "LOST_VOTE_JOURNAL,    PLAIN,         MID_SEGMENT, false, KILLED,     hard-state.journal, EMPTIED",
        "LOST_VOTE_JOURNAL,    PLAIN,         MID_SEGMENT, false, CLEAN,      hard-state.journal, TRUNCATED",
        "LOST_VOTE_JOURNAL,    PLAIN,         MID_SEGMENT, false, POWER_LOST, hard-state.journal, GARBLED_SECTOR"
    })
    void ignoringEvidenceCausesAViolation(
            LossEvidence ignored,
            Content content,
            Tail tail,
            boolean journaled,
            LastStop stop,
            String file,
            FileDamage kind)
            throws IOException {
        LogRules broken = new LogRules() {
            @Override
            public VoteVerdict judge(LossEvidence evidence) {
                return evidence == ignored ? VoteVerdict.KEEP : super.judge(evidence);
            }
        };
        StoppedReplica replica = new StoppedReplica(new History(content, tail, journaled, stop));
        Predicate<Case> chosen =
                damage -> damage.kind() == kind && damage.file().toString().endsWith(file);

        assertThat(violations(replica, LogRules.LOG, chosen)).isEmpty();
        assertThat(violations(replica, broken, chosen)).isNotEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "AT_SCHEDULED_SNAPSHOT,    false, KILLED",
        "AT_SCHEDULED_SNAPSHOT,    false, POWER_LOST",
        "AT_SCHEDULED_SNAPSHOT,    true,  POWER_LOST",
        "AFTER_SCHEDULED_SNAPSHOT, true,  KILLED",
        "AFTER_SCHEDULED_SNAPSHOT, false, POWER_LOST"
    })
    void damageThatRecoveryDoesNotReadCausesNoViolation(Tail tail, boolean journaled, LastStop stop)
            throws IOException {
        StoppedReplica replica = new StoppedReplica(new History(Content.PLAIN, tail, journaled, stop));
        Predicate<Case> inLog = damage -> damage.file().startsWith(replica.fixture.path());

        assertThat(violations(replica, LogRules.LOG, inLog)).isEmpty();
    }

    @Test
    void aSegmentFromBeforeATruncationDoesNotPassForTheCommittedEntries() throws IOException {
        History history = new History(Content.PLAIN, Tail.MID_SEGMENT, false, LastStop.KILLED);

        assertThat(violations(new StoppedReplica(history), LogRules.LOG, damage -> damage.kind() == null))
                .isEmpty();
    }

    private static List<String> violations(Content content, Predicate<Case> chosen) throws IOException {
        List<String> found = new ArrayList<>();
        for (Tail tail : Tail.values()) {
            for (LastStop stop : LastStop.values()) {
                for (boolean journaled : List.of(false, true)) {
                    StoppedReplica replica = new StoppedReplica(new History(content, tail, journaled, stop));
                    found.addAll(violations(replica, LogRules.LOG, chosen));
                }
            }
        }
        return found;
    }

    private static List<String> violations(StoppedReplica replica, LogRules rules, Predicate<Case> chosen)
            throws IOException {
        List<String> found = new ArrayList<>();
        try (DamageSweep sweep = new DamageSweep(replica, rules)) {
            for (Case damage : sweep.cases().stream().filter(chosen).toList()) {
                found.add(sweep.violation(damage, true));
                found.add(sweep.violation(damage, false));
            }
        }
        return found.stream().filter(Objects::nonNull).toList();
    }
}
