package io.flotilla.registry.validation;

import static io.flotilla.broker.config.properties.SubjectStrategy.RECORD_NAME;
import static io.flotilla.broker.config.properties.SubjectStrategy.TOPIC_NAME;
import static io.flotilla.broker.config.properties.SubjectStrategy.TOPIC_RECORD_NAME;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.config.SchemaValidation;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.validation.RecordChecker;
import io.flotilla.registry.rules.ParsedSchemas;
import io.flotilla.registry.state.IdFloor;
import io.flotilla.registry.state.Json;
import io.flotilla.registry.state.RegistryState;
import io.flotilla.registry.state.StateBuilder;
import io.flotilla.registry.state.Subject;
import io.flotilla.schemas.model.SchemaId;
import io.flotilla.schemas.model.SchemaLimits;
import io.flotilla.wire.record.BatchCheck;
import io.flotilla.wire.record.BatchFault;
import io.flotilla.wire.record.BatchLimits;
import io.flotilla.wire.record.BatchValidator;
import io.flotilla.wire.record.Compression;
import io.flotilla.wire.record.Record;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.flotilla.wire.record.RecordHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class SchemaCheckerTest {
    private static final BatchLimits LIMITS = BatchLimits.ofSize(32 << 20, 32 << 20);
    private static final String ORDER =
            "{\"type\":\"record\",\"name\":\"shop.Order\",\"fields\":[{\"name\":\"n\",\"type\":\"int\"}]}";
    private static final byte[] ONE = {2};

    private final StateBuilder committed = new StateBuilder(RegistryState.EMPTY);
    private final Queue<CompletableFuture<RegistryState>> reads = new ArrayDeque<>();
    private final Queue<Runnable> pool = new ArrayDeque<>();
    private long nanos;
    private long nanosPerCall = 1;

    private final Clock clock = new Clock() {
        @Override
        public long millis() {
            return 1_800_000_000_000L;
        }

        @Override
        public long nanoTime() {
            nanos += nanosPerCall;
            return nanos;
        }
    };

    private final RecentState recent = new RecentState(this::read, clock);
    private final SchemaChecker checker =
            new SchemaChecker(recent, new ParsedSchemas(SchemaLimits.DEFAULT), clock, pool::add, 1);
    private SchemaValidation settings = new SchemaValidation(null, TOPIC_NAME, false);
    private Compression compression = Compression.NONE;

    private CompletableFuture<RegistryState> read() {
        CompletableFuture<RegistryState> read = new CompletableFuture<>();
        reads.add(read);
        return read;
    }

    @BeforeEach
    void load() {
        register("t-value", 1, "AVRO", ORDER);
        register("t-key", 2, "AVRO", "\"int\"");
        register("other-value", 3, "AVRO", "\"long\"");
        follow();
    }

    private void follow() {
        var refreshed = recent.refresh();
        run();
        assertThat(refreshed).isCompleted();
    }

    private void run() {
        while (!reads.isEmpty() || !pool.isEmpty()) {
            if (pool.isEmpty()) {
                reads.remove().complete(committed.build());
            } else {
                pool.remove().run();
            }
        }
    }

    private void apply(String key, String value) {
        committed.apply(key.replace('\'', '"').getBytes(UTF_8), value == null ? null : value.getBytes(UTF_8), 0);
    }

    /** The version's number is its id. */
    private void register(String subject, int id, String type, String text) {
        apply(
                versionKey(subject, id),
                Json.object()
                        .put("id", id)
                        .put("schemaType", type)
                        .put("schema", text)
                        .toString());
    }

    private static String versionKey(String subject, int version) {
        return "{'keytype':'SCHEMA','subject':'%s','version':%d,'magic':1}".formatted(subject, version);
    }

    private static byte[] framed(int id, byte... payload) {
        return new SchemaId.Id(id).frame(payload);
    }

    private RecordHeader guidHeader(String name, String subject, byte... indexes) {
        var guid = new SchemaId.Guid(
                committed.build().latest(Subject.parse(subject), false).guid());
        return new RecordHeader(name, Unpooled.wrappedBuffer(guid.frame(indexes)));
    }

    private static Record record(byte[] key, byte[] value, RecordHeader... headers) {
        return new Record(
                0,
                0,
                key == null ? null : Unpooled.wrappedBuffer(key),
                value == null ? null : Unpooled.wrappedBuffer(value),
                List.of(headers));
    }

    private static Record value(byte[] value, RecordHeader... headers) {
        return record(null, value, headers);
    }

    /** Does what the broker does; the result is complete if the batch passed on the event loop. */
    private CompletableFuture<BatchCheck> start(String client, List<Record> records) {
        ByteBuf batch;
        try (RecordBatchBuilder builder = new RecordBatchBuilder(UnpooledByteBufAllocator.DEFAULT)) {
            builder.compression(compression);
            records.forEach(record -> builder.append(0, record.key(), record.value(), record.headers()));
            ByteBuf built = builder.build();
            batch = Unpooled.wrappedBuffer(ByteBufUtil.getBytes(built));
            built.release();
        }
        RecordChecker.Check check = checker.begin("t", settings);
        assertThat(new BatchValidator().validate(batch, LIMITS, 0, check.probe()))
                .isEqualTo(BatchCheck.VALID);
        return check.passed()
                ? CompletableFuture.completedFuture(BatchCheck.VALID)
                : check.finish(batch, LIMITS, client);
    }

    private CompletableFuture<BatchCheck> start(Record... records) {
        return start("client", List.of(records));
    }

    private List<String> faults(Record... records) {
        CompletableFuture<BatchCheck> verdict = start(records);
        run();
        if (verdict.getNow(null) instanceof BatchCheck.Rejected rejected) {
            assertThat(rejected.fault()).isEqualTo(BatchFault.SCHEMA_MISMATCH);
            return rejected.records().stream()
                    .map(fault -> fault.index() + ": " + fault.reason())
                    .toList();
        }
        assertThat(verdict).isCompletedWithValue(BatchCheck.VALID);
        return List.of();
    }

    @ParameterizedTest
    @EnumSource(Compression.class)
    void knownIdsAndNullsPassOnTheEventLoop(Compression codec) {
        compression = codec;
        settings = new SchemaValidation(TOPIC_NAME, TOPIC_NAME, false);
        assertThat(start(
                        record(framed(2), framed(1, new byte[100_000])),
                        record(framed(2), null),
                        record(null, framed(1)),
                        record(
                                ONE,
                                new byte[0],
                                RecordHeader.of("trace", "x"),
                                guidHeader(SchemaId.KEY_HEADER, "t-key"),
                                guidHeader(SchemaId.VALUE_HEADER, "t-value")),
                        value(framed(1), new RecordHeader(SchemaId.VALUE_HEADER, null))))
                .isCompletedWithValue(BatchCheck.VALID);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eachRefusedRecordGetsOneReason(boolean payloads) {
        compression = Compression.LZ4;
        settings = new SchemaValidation(TOPIC_NAME, TOPIC_NAME, payloads);
        RecordHeader foreign = guidHeader(SchemaId.VALUE_HEADER, "other-value");
        assertThat(faults(
                        value(framed(1, ONE)),
                        value(new byte[] {0, 0, 0, 0}),
                        value(framed(3, ONE)),
                        record(framed(1, ONE), framed(99)),
                        value(framed(1, ONE), foreign),
                        value(ONE, guidHeader(SchemaId.VALUE_HEADER, "t-value"), foreign),
                        value(ONE, foreign, guidHeader(SchemaId.VALUE_HEADER, "t-value")),
                        value(ONE),
                        record(ONE, null)))
                .satisfiesExactly(
                        fault -> assertThat(fault).startsWith("1: the value has no schema id"),
                        fault -> assertThat(fault)
                                .isEqualTo(
                                        "2: the value has schema id 3, which is not registered under subject 't-value'"),
                        fault -> assertThat(fault)
                                .endsWith("3: the key has schema id 1, which is not registered under subject 't-key'"),
                        fault -> assertThat(fault).startsWith("4: the value has schema GUID"),
                        fault -> assertThat(fault).startsWith("5: the value has schema GUID"),
                        fault -> assertThat(fault).startsWith("7: the value has no schema id"),
                        fault -> assertThat(fault).startsWith("8: the key has no schema id"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSchemaThatThisBrokerHasNotSeenPasses(boolean payloads) {
        settings = new SchemaValidation(null, TOPIC_NAME, payloads);
        var earlier = recent.refresh();
        RegistryState before = committed.build();
        register("t-value", 4, "AVRO", "\"int\"");
        CompletableFuture<BatchCheck> verdict = start(value(framed(4, ONE)));
        // A read that began before the batch arrived cannot refuse it.
        reads.remove().complete(before);
        assertThat(earlier).isCompleted();
        run();
        assertThat(verdict).isCompletedWithValue(BatchCheck.VALID);
    }

    @Test
    void aTableLearnsThatASchemaIsUnknownOnlyFromACurrentRegistry() {
        StoredSchemas stored = new StoredSchemas(recent, new ParsedSchemas(SchemaLimits.DEFAULT), clock, pool::add);
        IntFunction<CompletableFuture<Boolean>> isKnown = id -> {
            var found = stored.find("t", new SchemaId.Id(id), clock.nanoTime());
            run();
            return found.thenApply(Optional::isPresent);
        };
        register("other-value", 4, "AVRO", ORDER);
        assertThat(isKnown.apply(4)).isCompletedWithValue(true);
        assertThat(isKnown.apply(5)).isCompletedWithValue(false);

        var away = stored.find("t", new SchemaId.Id(5), clock.nanoTime());
        reads.remove().completeExceptionally(new IllegalStateException("no leader"));
        run();
        assertThat(away).isCompletedExceptionally();

        committed.setMirrored(true);
        assertThat(isKnown.apply(5)).isCompletedExceptionally();
        assertThat(isKnown.apply((int) IdFloor.at(clock.millis()))).isCompletedExceptionally();
        assertThat(isKnown.apply(Integer.MAX_VALUE)).isCompletedWithValue(false);
        nanos += StoredSchemas.MIRROR_WAIT_NANOS;
        assertThat(isKnown.apply(5)).isCompletedWithValue(false);
    }

    @ParameterizedTest
    @CsvSource({"t-value,false", ":.team:t-value,false", "p.B,false", "t-p.B,false", "u-p.B,true", "t-x-value,true"})
    void aSchemaIsForeignUnlessAStrategyGivesTheTopicItsSubject(String subject, boolean foreign) {
        register(subject, 9, "PROTOBUF", "syntax = \"proto3\"; package p; message A {} message B {}");
        StoredSchemas stored = new StoredSchemas(recent, new ParsedSchemas(SchemaLimits.DEFAULT), clock, pool::add);
        var found = stored.find("t", new SchemaId.Id(9), clock.nanoTime());
        run();
        assertThat(found.thenApply(schema -> schema.orElseThrow().foreign())).isCompletedWithValue(foreign);
    }

    @Test
    void aVersionPassesUntilItIsHardDeleted() {
        apply("{'keytype':'DELETE_SUBJECT','subject':'t-value','magic':0}", "{\"version\":1}");
        follow();
        assertThat(committed.build().latest(Subject.parse("t-value"), false)).isNull();
        assertThat(faults(value(framed(1)))).isEmpty();
        apply(versionKey("t-value", 1), null);
        follow();
        assertThat(faults(value(framed(1)))).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nothingPassesOnceTheRegistryHasBeenAwayForLong(boolean payloads) {
        settings = new SchemaValidation(null, TOPIC_NAME, payloads);
        nanos += RecentState.MAX_AGE_MS * 1_000_000;
        CompletableFuture<BatchCheck> verdict = start(value(framed(1, ONE)));
        assertThat(pool).isEmpty();
        reads.remove().completeExceptionally(new IllegalStateException("no leader"));
        assertThat(verdict).isCompletedExceptionally();
    }

    @Test
    void theSubjectFollowsTheStrategyAndAliases() {
        register("shop.Order", 1, "AVRO", ORDER);
        register("t-p.B", 5, "PROTOBUF", "syntax = \"proto3\"; package p; message A {} message B {}");
        register("wrong", 6, "JSON", "{\"title\":\"Right\"}");
        register("shop.Order", 7, "AVRO", "not a schema");
        settings = new SchemaValidation(null, RECORD_NAME, false);
        assertThat(faults(
                        value(framed(1)),
                        value(framed(5)),
                        value(framed(6)),
                        value(framed(2)),
                        value(framed(7)),
                        value(ONE, guidHeader(SchemaId.VALUE_HEADER, "t-value"))))
                .extracting(fault -> fault.charAt(0))
                .containsExactly('1', '2', '3', '4');
        assertThat(start(value(framed(1)))).as("the type's name is cached").isCompleted();

        settings = new SchemaValidation(null, TOPIC_RECORD_NAME, false);
        assertThat(faults(value(framed(5)), value(framed(1))))
                .singleElement()
                .asString()
                .startsWith("1: ");

        settings = new SchemaValidation(null, TOPIC_NAME, false);
        apply("{'keytype':'CONFIG','subject':'t-value','magic':0}", "{\"alias\":\"other-value\"}");
        assertThat(faults(value(framed(3)))).isEmpty();
    }

    @Test
    void payloadsAreDecodedAndTheSummaryQuotesNoData() {
        register("t-value", 5, "PROTOBUF", "syntax = \"proto3\"; message A {} message B { string s = 1; }");
        RecordHeader second = guidHeader(SchemaId.VALUE_HEADER, "t-value", (byte) 2, (byte) 2);
        register("t-value", 6, "JSON", "{\"additionalProperties\":false}");
        settings = new SchemaValidation(null, TOPIC_NAME, true);
        Record secret = value(framed(6, "{\"secret\":1}".getBytes(UTF_8)));
        assertThat(faults(
                        value(framed(1, ONE)),
                        value(framed(1, (byte) 2, (byte) 2)),
                        value(new byte[] {10, 1, 'a'}, second),
                        value(new byte[] {10, 9, 'a'}, second),
                        value(framed(6, "{}".getBytes(UTF_8))),
                        secret,
                        value(framed(1, new byte[Scan.MAX_PAYLOAD_BYTES]))))
                .satisfiesExactly(
                        fault -> assertThat(fault).startsWith("1: the value does not match schema id 1: "),
                        fault -> assertThat(fault).startsWith("3: the value does not match schema GUID"),
                        fault -> assertThat(fault).startsWith("5: ").contains("secret"),
                        fault -> assertThat(fault).startsWith("6: the value is larger than"));
        CompletableFuture<BatchCheck> verdict = start(secret);
        run();
        assertThat(((BatchCheck.Rejected) verdict.join()).reason())
                .isEqualTo("record 0: the value does not match schema id 6");
    }

    @Test
    void theWorkForOneBatchIsBounded() {
        assertThat(faults(Collections.nCopies(1000, value(ONE)).toArray(Record[]::new)))
                .hasSize(Scan.MAX_FAULTS);

        settings = new SchemaValidation(null, TOPIC_NAME, true);
        CompletableFuture<BatchCheck> verdict = start("client", Collections.nCopies(100, value(framed(1, ONE))));
        nanosPerCall = Scan.MAX_DECODE_MS * 1_000_000 / 10;
        run();
        assertThat(((BatchCheck.Rejected) verdict.join()).fault()).isEqualTo(BatchFault.TOO_LARGE);
    }

    @Test
    void aFloodOfUnknownIdsDelaysNobodyElse() {
        List<CompletableFuture<BatchCheck>> flood = new ArrayList<>();
        for (int id = 100; id < 200; id++) {
            flood.add(start("flooder", List.of(value(framed(id)))));
        }
        assertThat(pool).as("waiting for the registry takes no thread").isEmpty();
        assertThat(start(value(framed(1)))).isCompleted();

        while (!reads.isEmpty()) {
            reads.remove().complete(committed.build());
        }
        settings = new SchemaValidation(null, TOPIC_NAME, true);
        CompletableFuture<BatchCheck> bystander = start(value(framed(1, ONE)));
        while (!bystander.isDone()) {
            pool.remove().run();
        }
        assertThat(flood).filteredOn(CompletableFuture::isDone).hasSizeLessThan(3);
    }
}
