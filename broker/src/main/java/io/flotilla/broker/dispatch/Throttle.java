package io.flotilla.broker.dispatch;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.quota.ClientQuota;
import io.flotilla.broker.quota.QuotaKey;
import io.flotilla.broker.quota.QuotaPause;
import io.flotilla.broker.quota.Quotas;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.Principal;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.ApiVersionsRequest;
import io.flotilla.wire.message.FetchResponse;
import io.flotilla.wire.message.ProduceRequest;
import io.flotilla.wire.message.ShareFetchResponse;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Charges one connection's requests to its client's quotas. As KIP-219 has it, a client over its quota gets its response at once, with
 * the time that it must pause, and its connection is muted for that long. Muting also slows down clients that ignore the time or get no
 * response. Lives on the connection's loop.
 */
@NullMarked
final class Throttle {
    private static final long NOT_TIMING = Long.MIN_VALUE;

    private final Quotas quotas;
    private final Clock clock;
    private final Runnable onUnmute;

    /** Of the request that started last; null while the cluster has no quotas, and for another broker. */
    private @Nullable ClientQuota client;
    /** Kafka exempts produces with acks=0 from the request time quota. */
    private boolean chargesTime;

    private int workDepth;
    private long workSinceNanos = NOT_TIMING;
    /** Request time that the next response charges. */
    private long workedNanos;

    /** Null before the connection opens and after it closes: it is not muted then. */
    private @Nullable EventLoop loop;
    /** Set exactly while the connection is muted. */
    private EventLoop.@Nullable Timer unmute;

    private long mutedUntilNanos;

    Throttle(Quotas quotas, Clock clock, Runnable onUnmute) {
        this.quotas = quotas;
        this.clock = clock;
        this.onUnmute = onUnmute;
    }

    void opened(EventLoop connectionLoop) {
        loop = connectionLoop;
    }

    boolean isMuted() {
        return unmute != null;
    }

    /** Starts counting the loop's time as request time, until {@link #endWork}. Calls may nest. */
    void beginWork() {
        if (workDepth++ == 0 && !quotas.isEmpty()) {
            workSinceNanos = clock.nanoTime();
        }
    }

    void endWork() {
        if (--workDepth == 0) {
            countWork();
            workSinceNanos = NOT_TIMING;
        }
    }

    private void countWork() {
        if (workSinceNanos != NOT_TIMING) {
            long now = clock.nanoTime();
            workedNanos += now - workSinceNanos;
            workSinceNanos = now;
        }
    }

    /** Counts time that another loop spent on a request. */
    void addWork(long nanos) {
        workedNanos += nanos;
    }

    /**
     * A produce pays when it starts, so that the ones behind it are not read while it waits for its commit.
     *
     * @param request null if it is large
     */
    void started(RequestContext context, Exchange exchange, @Nullable ApiMessage request) {
        if (quotas.isEmpty() || context.principal().equals(Principal.BROKER)) {
            client = null;
            workedNanos = 0;
            return;
        }
        if (client == null || !client.isFor(context.principal(), context.clientId())) {
            client = quotas.of(context.principal(), context.clientId());
        }
        // Every login starts with this request, and must not pause for what other anonymous connections did.
        chargesTime =
                !(request instanceof ApiVersionsRequest && context.principal().equals(Principal.ANONYMOUS));
        if (exchange.isProduce()) {
            chargesTime = !(request instanceof ProduceRequest produce && produce.acks() == 0);
            mute(client.record(QuotaKey.PRODUCE, exchange.frameBytes()));
            notePause(exchange, client);
        }
    }

    /** Charges an answered request, and returns its reply with the throttle time. */
    Reply answered(Exchange exchange, Reply reply) {
        ClientQuota payer = client;
        if (payer == null) {
            // A broker that is short of memory throttles fetches without any quota.
            if (exchange.isFetch() && reply instanceof Reply.Message fetched) {
                mute(fetched.message().throttleTimeMs());
            }
            return reply;
        }
        countWork();
        long pauseMs = chargesTime ? payer.recordRequestTime(workedNanos) : 0;
        workedNanos = 0;
        ApiMessage response = response(exchange, reply);
        if (response instanceof FetchResponse fetched) {
            pauseMs = Math.max(pauseMs, payer.record(QuotaKey.FETCH, recordBytes(fetched)));
        } else if (response instanceof ShareFetchResponse fetched) {
            pauseMs = Math.max(pauseMs, payer.record(QuotaKey.FETCH, recordBytes(fetched)));
        }
        notePause(exchange, payer);
        // The controller has put the pause for mutations into its response, also if it is another broker.
        mute(Math.max(pauseMs, response == null ? 0 : response.throttleTimeMs()));
        if (response == null || !isMuted()) {
            return reply;
        }
        if (reply instanceof Reply.Encoded encoded) {
            encoded.body().release();
        }
        long leftMs = TimeUnit.NANOSECONDS.toMillis(Math.max(0, mutedUntilNanos - clock.nanoTime()) + 999_999);
        return new Reply.Message(response.withThrottleTimeMs((int) Math.min(leftMs, Integer.MAX_VALUE)));
    }

    private static void notePause(Exchange exchange, ClientQuota payer) {
        QuotaPause pause = payer.takePause();
        if (pause != null) {
            exchange.usage().paused(exchange.isProduce(), pause);
        }
    }

    /** Cancels the timer, which could otherwise keep a closed connection in memory for long. */
    void closed() {
        loop = null;
        if (unmute != null) {
            unmute.cancel();
            unmute = null;
        }
    }

    private static @Nullable ApiMessage response(Exchange exchange, Reply reply) {
        if (reply instanceof Reply.Encoded encoded) {
            return exchange.route().api().readResponse(encoded.body().duplicate(), exchange.version());
        }
        return reply instanceof Reply.Message message ? message.message() : null;
    }

    private static long recordBytes(FetchResponse response) {
        long bytes = 0;
        for (FetchResponse.Topic topic : response.responses()) {
            for (FetchResponse.Partition partition : topic.partitions()) {
                bytes += partition.records() == null ? 0 : partition.records().readableBytes();
            }
        }
        return bytes;
    }

    private static long recordBytes(ShareFetchResponse response) {
        return response.responses().stream()
                .flatMap(topic -> topic.partitions().stream())
                .mapToLong(partition -> partition.records().readableBytes())
                .sum();
    }

    private void mute(long pauseMs) {
        if (pauseMs == 0 || loop == null) {
            return;
        }
        long untilNanos = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(pauseMs);
        if (unmute != null) {
            if (untilNanos - mutedUntilNanos <= 0) {
                return;
            }
            unmute.cancel();
        }
        mutedUntilNanos = untilNanos;
        unmute = loop.schedule(this::unmute, pauseMs);
    }

    private void unmute() {
        unmute = null;
        onUnmute.run();
    }
}
