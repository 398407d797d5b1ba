package io.flotilla.broker.security.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.coordinator.TestLoop;
import io.flotilla.broker.security.Groups;
import io.flotilla.broker.security.Principal;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AuditFileTest {
    private static final Path FILE = Path.of("/logs/audit.jsonl");
    private static final AuditEvent.Caller ALICE =
            new AuditEvent.Caller(Principal.user("alice"), Groups.NONE, "10.0.0.7", null, "DeleteTopics");
    private static final AuditEvent CHANGE = new AuditEvent.Changed(ALICE, Change.ofTopic("t", "", (short) 0));

    private final TestLoop loop = new TestLoop();
    private final MemoryFileSystem files = new MemoryFileSystem();
    private int dropped;

    private AuditFile open(long maxBytes) throws IOException {
        AuditFile audit = new AuditFile(FILE, maxBytes, 1, files, loop, loop, () -> dropped++);
        audit.create();
        return audit;
    }

    private List<String> lines() throws IOException {
        loop.run();
        return SmallFiles.readText(files, FILE).lines().toList();
    }

    @Test
    void theExecutorWritesOneLineOfAsciiWhateverNameAClientChooses() throws IOException {
        open(1 << 20).loginFailed("SASL", "10.0.0.7", "PLAIN", "a\"}\n{\\\u001bé", "x".repeat(100_000));
        assertThat(SmallFiles.readText(files, FILE)).isEmpty();
        assertThat(lines())
                .singleElement()
                .asString()
                .contains("\"event\":\"login_failed\"", "\"user\":\"a\\\"}\\u000a{\\\\\\u001b\\u00e9\"")
                .endsWith("x...\"}")
                .hasSizeLessThan(3_000);
    }

    @Test
    void aFloodOfDenialsOfManyUsersIsCountedAndCrowdsOutNoChange() throws IOException {
        AuditFile audit = open(1 << 30);
        for (int i = 0; i < AuditFile.MAX_REFUSALS_PER_WINDOW + 500; i++) {
            audit.record(denial("user" + i, "c", "t"));
        }
        audit.record(CHANGE);
        assertThat(lines())
                .hasSize(AuditFile.MAX_REFUSALS_PER_WINDOW + 2)
                .anyMatch(line -> line.contains("\"event\":\"change\""))
                .anyMatch(line -> line.endsWith("\"event\":\"dropped\",\"count\":500}"));
        loop.advance(10_000);
        audit.record(denial("late", "c", "t"));
        assertThat(dropped).isEqualTo(500);
    }

    @Test
    void theFirstDenialAppearsAtOnceAndItsRepeatsAreCountedWhateverTheClientId() throws IOException {
        AuditFile audit = open(1 << 30);
        for (int i = 0; i < 5_000; i++) {
            audit.record(denial("bob", "client-" + i, "t"));
        }
        assertThat(lines()).singleElement().asString().contains("client-0").doesNotContain("count");

        audit.writeCounts();
        assertThat(lines()).hasSize(2).last().asString().endsWith("\"resource\":\"t\",\"count\":4999}");

        audit.record(denial("bob", "last", "t"));
        CompletableFuture<Void> stopped = audit.stop();
        audit.record(denial("bob", "after", "t"));
        assertThat(lines()).hasSize(4).element(2).asString().contains("last").endsWith("\"count\":1}");
        assertThat(stopped).isDone();
        assertThat(dropped).isZero();
    }

    @Test
    void aDenialThatReturnsAfterAQuietPeriodAppearsAtOnceAgain() throws IOException {
        AuditFile audit = open(1 << 30);
        audit.record(denial("bob", "c", "t"));
        for (int i = 0; i < RepeatedEvents.PERIOD_TICKS; i++) {
            audit.writeCounts();
        }
        audit.record(denial("bob", "c", "t"));

        assertThat(lines()).hasSize(2).noneMatch(line -> line.contains("count"));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 200, 1_000_000})
    void oneUserNeitherFillsTheLogInAWeekNorHidesOthers(int names) throws IOException {
        AuditFile audit = open(1 << 30);
        int events = 0;
        for (int minute = 0; minute < 60; minute++) {
            for (int i = 0; i < 1_200; i++) {
                audit.record(denial("bob", "client-" + events, "name-" + events++ % names));
            }
            audit.record(denial("ann", "c", "t" + minute));
            audit.writeCounts();
            loop.advance(AuditFile.COUNT_INTERVAL_MS);
        }
        assertThat(audit.stop()).isNotNull();

        List<String> bob =
                lines().stream().filter(line -> line.contains("User:bob")).toList();
        assertThat(bob.stream().mapToLong(String::length).sum() * 24 * 7).isLessThan(160L << 20);
        assertThat(bob.stream().mapToLong(AuditFileTest::count).sum()).isEqualTo(events);
        assertThat(bob.stream().anyMatch(line -> line.endsWith("\"mixed\":true}")))
                .isEqualTo(names > 200);
        assertThat(lines()).filteredOn(line -> line.contains("User:ann")).hasSize(60);
        assertThat(dropped).isZero();
    }

    @Test
    void failedLoginsAndChangesThatMayRepeatAreCountedAndOtherChangesAreNot() throws IOException {
        AuditFile audit = open(1 << 30);
        for (int i = 0; i < 3; i++) {
            audit.loginFailed("SASL", "10.0.0.7", "PLAIN", "bob", "unknown user");
            audit.record(new AuditEvent.Changed(ALICE, new Change("GROUP", "g", "seek to " + i, (short) 0, true)));
            audit.record(CHANGE);
        }
        audit.writeCounts();

        assertThat(lines())
                .hasSize(2 + 2 + 3)
                .anyMatch(line -> line.endsWith("\"unknown user\",\"count\":2}"))
                .anyMatch(line -> line.contains("seek to 2") && line.endsWith("\"count\":2}"));
    }

    private static AuditEvent denial(String user, String clientId, String topic) {
        var caller = new AuditEvent.Caller(Principal.user(user), Groups.NONE, "10.0.0.7", clientId, "Produce");
        return new AuditEvent.Denied(caller, Operation.WRITE, ResourceType.TOPIC, topic, null);
    }

    private static long count(String line) {
        Matcher count = Pattern.compile("\"count\":(\\d+)").matcher(line);
        return count.find() ? Long.parseLong(count.group(1)) : 1;
    }

    @Test
    void aStalledDiskBoundsTheQueue() throws IOException {
        AuditFile audit = open(1 << 30);
        AuditEvent large =
                new AuditEvent.Changed(ALICE, Change.ofTopic("t".repeat(2_000), "d".repeat(2_000), (short) 0));
        for (int i = 0; i < 5_000; i++) {
            audit.record(large);
        }
        assertThat(dropped).isBetween(500, 1_500);
    }

    @Test
    void changesThatCompleteAfterTheExecutorHasShutDownAreWritten() throws IOException {
        ExecutorService blocking = Executors.newSingleThreadExecutor();
        AuditFile audit = new AuditFile(FILE, 1 << 20, 1, files, blocking, loop, () -> dropped++);
        audit.create();
        blocking.shutdown();
        audit.record(CHANGE);
        audit.record(CHANGE);
        assertThat(lines()).hasSize(2).allMatch(line -> line.contains("\"event\":\"change\""));
    }

    @Test
    void rotationKeepsAFixedNumberOfFiles() throws IOException {
        AuditFile audit = open(300);
        for (int i = 0; i < 41; i++) {
            audit.record(CHANGE);
            loop.run();
        }
        assertThat(files.list(FILE.getParent())).hasSize(1 + AuditFile.OLD_FILES);
        assertThat(lines()).hasSize(1);
    }

    @Test
    void afterAFailedWriteTheLogReportsTheLossOnALineOfItsOwn() throws IOException {
        AuditFile audit = open(1 << 20);
        SmallFiles.replace(files, FILE, "{\"torn");
        files.setCapacity(1);
        audit.record(CHANGE);
        loop.run();
        files.setCapacity(1 << 20);
        CompletableFuture<Void> flushed = audit.flush();
        assertThat(lines()).hasSize(2).last().asString().startsWith("{\"time\"").endsWith("\"count\":1}");
        assertThat(flushed).isDone();
    }
}
