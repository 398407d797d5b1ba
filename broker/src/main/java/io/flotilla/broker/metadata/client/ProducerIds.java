package io.flotilla.broker.metadata.client;

import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.metadata.ControllerChannel;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ProducerIdBlockRequest;
import io.flotilla.wire.message.ProducerIdBlockResponse;
import java.util.ArrayDeque;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * This broker's supply of producer ids: blocks of them, fetched from the metadata leader ahead of need. Thread-safe; state
 * belongs to one loop.
 */
public final class ProducerIds {
    /** At least this many producers can start here while the metadata has no leader. */
    private static final int RESERVE = 500;

    private final EventLoop loop;
    private final int brokerId;
    private final ControllerChannel controller;

    private final ArrayDeque<CompletableFuture<OptionalLong>> waiting = new ArrayDeque<>();
    private long next;
    private long end;
    private boolean asking;

    /** The block that follows the current one; null if none has been fetched. */
    private ProducerIdBlockResponse spare;

    public ProducerIds(EventLoop loop, int brokerId, ControllerChannel controller) {
        this.loop = loop;
        this.brokerId = brokerId;
        this.controller = controller;
    }

    /** An id that no producer had before; empty when none is left and the metadata leader cannot be asked now. Never fails. */
    public CompletableFuture<OptionalLong> next() {
        CompletableFuture<OptionalLong> id = new CompletableFuture<>();
        loop.execute(() -> {
            waiting.add(id);
            serve();
        });
        return id;
    }

    /** Fetches the next block if ids are running low. Call it regularly, on the loop, since a fetch can fail. */
    public void refill() {
        if (end - next < RESERVE && spare == null && !asking) {
            asking = true;
            controller
                    .<ProducerIdBlockResponse>ask(ApiKey.PRODUCER_ID_BLOCK, new ProducerIdBlockRequest(brokerId))
                    .whenComplete((block, failure) -> loop.execute(() -> arrived(block, failure)));
        }
    }

    private void serve() {
        while (!waiting.isEmpty() && (next < end || spare != null)) {
            if (next == end) {
                next = spare.firstId();
                end = next + spare.count();
                spare = null;
            }
            waiting.remove().complete(OptionalLong.of(next++));
        }
        refill();
    }

    private void arrived(ProducerIdBlockResponse block, Throwable failure) {
        asking = false;
        if (failure != null || block.errorCode() != ErrorCode.NONE.code()) {
            List<CompletableFuture<OptionalLong>> refused = List.copyOf(waiting);
            waiting.clear();
            refused.forEach(one -> one.complete(OptionalLong.empty()));
            return;
        }
        spare = block;
        serve();
    }
}
