package io.flotilla.broker.mirror.verify;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.env.Environment;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.internaltopic.BrokerChannel;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.mirror.MirrorLink;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.broker.mirror.source.SourceCluster;
import io.flotilla.broker.request.ApiException;
import io.flotilla.log.rate.RateLimiter;
import io.flotilla.wire.fetched.RecordDigests;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DigestMirrorRequest;
import io.flotilla.wire.message.DigestMirrorResponse;
import io.flotilla.wire.message.FetchResponse;
import io.flotilla.wire.record.InvalidBatchException;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.util.ReferenceCountUtil;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads either side of a mirror, and digests it on a thread of its own. Its state lives on one loop; any thread may call it. Until the
 * first request it has no thread, secret or connection.
 */
public final class MirrorDigests {
    /** Each holds a fetch response until it is digested. */
    private static final int MAX_READS = 8;

    private static final int BUSY_PAUSE_MS = 200;
    private static final int MAX_PAUSE_MS = 5_000;
    private static final long BURST_MS = 1_000;
    private static final long IDLE_MS = 60_000;
    private static final int SECRET_BYTES = 32;

    private final BrokerConfig config;
    private final Environment environment;
    private final MetadataCache metadata;
    private final BrokerChannel brokers;
    private final EventLoop loop;

    /** By link and source cluster, because a link's name may be reused. */
    private final Map<String, Source> sources = new TreeMap<>();

    private @Nullable Worker worker;
    private int reads;

    @SuppressWarnings("ArrayRecordComponent") // never compared or changed
    private record Worker(Executor thread, byte[] secret, long secretId) {}

    private final class Source {
        final SourceReader reader;
        final RateLimiter rate;
        boolean used;

        Source(MirrorTopic mirror) {
            reader = new SourceReader(
                    new SourceCluster(mirror.link(), mirror.sourceClusterId(), config, environment, loop));
            rate = new RateLimiter(() -> bytesPerSecond(mirror.link()), BURST_MS, environment.clock()::nanoTime);
        }
    }

    public MirrorDigests(BrokerConfig config, Environment environment, MetadataCache metadata, BrokerChannel brokers) {
        this.config = config;
        this.environment = environment;
        this.metadata = metadata;
        this.brokers = brokers;
        this.loop = environment.scheduler().loop(environment.scheduler().loops() - 1);
    }

    /** Closes the connections to sources. */
    public CompletableFuture<Void> stop() {
        return CompletableFuture.runAsync(() -> sources.values().forEach(source -> source.reader.close()), loop);
    }

    CompletableFuture<DigestMirrorResponse> sourceBounds(
            DigestMirrorRequest request, MirrorTopic mirror, DigestMirrorResponse.Builder response) {
        return onLoop(() -> source(mirror).reader.bounds(request, mirror, response))
                .thenApply(DigestMirrorResponse.Builder::build);
    }

    /** Digests records from the request's offset, below {@code limit}. */
    CompletableFuture<DigestMirrorResponse> read(DigestMirrorRequest request, MirrorTopic mirror, long limit) {
        return onLoop(() -> {
            long pauseMs = request.source() ? source(mirror).rate.pauseMs() : 0;
            if (pauseMs > 0 || reads >= MAX_READS) {
                return CompletableFuture.completedFuture(DigestMirrorResponse.builder()
                        .pauseMs(pauseMs > 0 ? (int) Math.min(pauseMs, MAX_PAUSE_MS) : BUSY_PAUSE_MS)
                        .build());
            }
            CompletableFuture<DigestMirrorResponse> answer =
                    request.source() ? readSource(request, mirror, limit) : readHere(request, mirror, limit);
            reads++;
            return answer.whenCompleteAsync((response, failure) -> reads--, loop);
        });
    }

    private CompletableFuture<DigestMirrorResponse> readSource(
            DigestMirrorRequest request, MirrorTopic mirror, long limit) {
        Source source = source(mirror);
        Worker digesting = worker();
        return source.reader
                .fetch(request, mirror)
                .thenCompose(fetched -> CompletableFuture.supplyAsync(
                                () -> {
                                    SourceReader.check(fetched.response().errorCode());
                                    for (FetchResponse.Partition partition : partitions(fetched.response())) {
                                        SourceReader.check(partition.errorCode());
                                        source.rate.record(
                                                partition.records() == null
                                                        ? 0
                                                        : partition.records().readableBytes());
                                    }
                                    return digest(digesting, request, mirror, fetched.response(), limit);
                                },
                                digesting.thread())
                        .whenComplete((response, failure) -> {
                            fetched.release();
                            if (failure != null) {
                                loop.execute(source.reader::forgetLeaders);
                            }
                        }));
    }

    /** Through Fetch, which also reads tiered records. */
    private CompletableFuture<DigestMirrorResponse> readHere(
            DigestMirrorRequest request, MirrorTopic mirror, long limit) {
        Worker digesting = worker();
        CompletableFuture<FetchResponse> fetch = brokers.call(
                config.nodeId(),
                ApiKey.FETCH,
                RecordDigests.fetch(request.topic(), mirror.topicId(), request.partition(), request.offset()));
        return fetch.thenCompose(response -> CompletableFuture.supplyAsync(
                        () -> digest(digesting, request, mirror, response, limit), digesting.thread())
                .whenComplete((answer, failure) ->
                        partitions(response).forEach(partition -> ReferenceCountUtil.release(partition.records()))));
    }

    private static DigestMirrorResponse digest(
            Worker worker, DigestMirrorRequest request, MirrorTopic mirror, FetchResponse response, long limit) {
        RecordDigests digests = new RecordDigests(
                worker.secret(), mirror.topicId() + "/" + mirror.generation() + "/" + request.partition());
        RecordDigests.Page page = new RecordDigests.Page(List.of(), request.offset());
        for (FetchResponse.Partition fetched : partitions(response)) {
            ErrorCode error = ErrorCode.of(fetched.errorCode());
            if (error != ErrorCode.NONE) {
                throw new ApiException(error, error.message());
            }
            try {
                page = digests.of(inMemory(fetched), request.offset(), limit);
            } catch (InvalidBatchException e) {
                throw new ApiException(
                        ErrorCode.INVALID_RECORD,
                        "The batch at offset " + request.offset() + " cannot be read: " + e.fault());
            }
        }
        return DigestMirrorResponse.builder()
                .secretId(worker.secretId())
                .nextOffset(page.nextOffset())
                .digests(page.digests())
                .build();
    }

    /** Local records may still be in their file, where each access is a system call. */
    private static FetchResponse.Partition inMemory(FetchResponse.Partition fetched) {
        return fetched.records() == null
                ? fetched
                : FetchResponse.Partition.builder()
                        .abortedTransactions(fetched.abortedTransactions())
                        .records(Unpooled.wrappedBuffer(ByteBufUtil.getBytes(fetched.records())))
                        .build();
    }

    private static List<FetchResponse.Partition> partitions(FetchResponse response) {
        return response.responses().stream()
                .flatMap(topic -> topic.partitions().stream())
                .toList();
    }

    private Worker worker() {
        if (worker == null) {
            worker = new Worker(
                    environment.scheduler().pool("mirror-verify", 1),
                    environment.random().secretBytes(SECRET_BYTES),
                    ByteBuffer.wrap(environment.random().secretBytes(Long.BYTES))
                            .getLong());
        }
        return worker;
    }

    private Source source(MirrorTopic mirror) {
        if (metadata.image().mirrors().link(mirror.link()) == null) {
            throw new ApiException(
                    ErrorCode.INVALID_CONFIG,
                    "Link " + mirror.link() + " is deleted, so brokers no longer read its source; use --source");
        }
        Source source = sources.computeIfAbsent(mirror.link() + " " + mirror.sourceClusterId(), key -> {
            loop.schedule(() -> closeIfIdle(key), IDLE_MS);
            return new Source(mirror);
        });
        source.used = true;
        return source;
    }

    private void closeIfIdle(String key) {
        Source source = sources.get(key);
        if (source != null && (source.used || source.rate.pauseMs() > 0)) {
            source.used = false;
            loop.schedule(() -> closeIfIdle(key), IDLE_MS);
        } else if (source != null) {
            sources.remove(key);
            source.reader.close();
        }
    }

    private double bytesPerSecond(String name) {
        MirrorLink link = metadata.image().mirrors().link(name);
        return link == null || link.bytesPerSecond() <= 0 ? Double.MAX_VALUE : link.bytesPerSecond();
    }

    private <T> CompletableFuture<T> onLoop(Supplier<CompletableFuture<T>> step) {
        return CompletableFuture.completedFuture(null).thenComposeAsync(nothing -> step.get(), loop);
    }
}
