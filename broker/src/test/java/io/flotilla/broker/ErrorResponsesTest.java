package io.flotilla.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.coordinator.TestLoop;
import io.flotilla.broker.request.ApiException;
import io.flotilla.broker.request.HandlerTable;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.request.Route;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.schema.Definition;
import io.flotilla.wire.schema.Field;
import io.flotilla.wire.schema.Generator;
import io.flotilla.wire.schema.Struct;
import io.flotilla.wire.schema.Type;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Holds each API's routing and error responses against a recording. An API or version that the recording lacks only has to produce its
 * error responses, so a new one needs no line there.
 */
class ErrorResponsesTest {
    private static final Path RECORDING = Path.of("src/test/resources/error-responses.properties");
    private static final Path SCHEMAS = Path.of("../wire/src/main/schema");

    /** Common errors, and those that some handlers translate. */
    private static final List<ErrorCode> ERRORS = List.of(
            ErrorCode.UNKNOWN_SERVER_ERROR,
            ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
            ErrorCode.NOT_CONTROLLER,
            ErrorCode.NOT_LEADER_OR_FOLLOWER,
            ErrorCode.KAFKA_STORAGE_ERROR,
            ErrorCode.UNSUPPORTED_VERSION,
            ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
            ErrorCode.PRODUCER_FENCED);

    @TempDir
    Path data;

    @Test
    void everyApiAnswersErrorsWithTheRecordedBytesInEveryVersion() throws Exception {
        Properties recorded = new Properties();
        try (Reader in = Files.newBufferedReader(RECORDING, UTF_8)) {
            recorded.load(in);
        }
        Broker broker = Broker.start(BrokerConfig.of(Map.of(
                "node.id", "1",
                "listeners", "PLAINTEXT://127.0.0.1:0",
                "metrics.listener", "127.0.0.1:0",
                "log.dirs", data.toString())));
        Map<String, List<String>> observed;
        try {
            observed = observe(broker.handlers());
        } finally {
            broker.shutdown();
        }

        assertThat(recorded.stringPropertyNames())
                .isNotEmpty()
                .allSatisfy(api -> assertThat(observed.get(api))
                        .as(api)
                        .contains(recorded.getProperty(api).split(" ", -1)));
    }

    /** Returns each API's line of the recording, as words. */
    static Map<String, List<String>> observe(HandlerTable table) throws IOException, ReflectiveOperationException {
        Map<String, List<String>> lines = new TreeMap<>();
        for (Definition request : Generator.definitions(SCHEMAS)) {
            Route route = table.route((short) request.apiKey()).orElse(null);
            if (request.kind() != Definition.Kind.REQUEST || route == null) {
                continue;
            }
            List<String> words = new ArrayList<>();
            words.add(route.forClients() ? "clients" : "brokers");
            words.add(route.onController() ? "controller" : "any");
            Class<?> type = Class.forName(ApiMessage.class.getPackageName() + "." + request.name());
            for (int version = request.versions().low();
                    version <= request.versions().high();
                    version++) {
                ApiMessage sample = (ApiMessage) sample(type, request.root(), version);
                words.add("%d:%08x".formatted(version, checksumOfErrors(route, sample, (short) version)));
            }
            lines.put(route.api().title(), words);
        }
        return lines;
    }

    private static long checksumOfErrors(Route route, ApiMessage request, short version) {
        RequestContext context = new RequestContext(new TestLoop(), version, "test", "127.0.0.1", 1, 0, false);
        ByteBuf bytes = Unpooled.buffer();
        for (ErrorCode error : ERRORS) {
            for (String message : Arrays.asList("the reason", null)) {
                route.answerFailure(context, request, new ApiException(error, message))
                        .write(bytes, version);
            }
        }
        CRC32 checksum = new CRC32();
        checksum.update(bytes.nioBuffer());
        return checksum.getValue();
    }

    /** Builds a struct with one element in each list of structs, strings or ids, so that errors per partition show. */
    private static Object sample(Class<?> type, Struct struct, int version) throws ReflectiveOperationException {
        Object builder = type.getMethod("builder").invoke(null);
        for (Field field : struct.fields()) {
            Object value = field.versions().contains(version) ? sample(type.getNestHost(), field, version) : null;
            if (value != null) {
                Class<?> parameter = type.getMethod(field.name()).getReturnType();
                builder.getClass().getMethod(field.name(), parameter).invoke(builder, value);
            }
        }
        return builder.getClass().getMethod("build").invoke(builder);
    }

    /** Returns null for a field that keeps its default. */
    private static Object sample(Class<?> message, Field field, int version) throws ReflectiveOperationException {
        Type type = field.type() instanceof Type.Array array ? array.element() : field.type();
        Object value;
        switch (type) {
            case Type.Nested nested ->
                value = sample(Class.forName(message.getName() + "$" + nested.javaName()), nested.struct(), version);
            case Type.Scalar.STRING -> value = field.name();
            case Type.Scalar.INT32 -> value = 7;
            case Type.Scalar.INT16 ->
                // a produce with acks=0 gets no response
                value = (short) 1;
            default -> {
                return null;
            }
        }
        return field.type() instanceof Type.Array ? List.of(value) : value;
    }
}
