package io.flotilla.broker.controller.budget;

import static io.flotilla.broker.controller.budget.Holders.format;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.properties.MemoryProperties;
import io.flotilla.broker.controller.rules.Refusal;
import io.flotilla.broker.memory.MemoryPlan;
import io.flotilla.broker.memory.MemoryPool;
import io.flotilla.broker.memory.Pool;
import io.flotilla.broker.metadata.ConfigResource;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.MetadataSize;
import io.flotilla.broker.metadata.MetadataSize.Kind;
import io.flotilla.broker.security.acl.Permissions;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeMemoryResponse.Problem;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Decides how far the metadata may grow. Every broker holds all of it, so the limit is this broker's pool, or the pool of the broker with
 * the smallest heap. One holder may take four fifths of what the others leave. Nothing here limits what a broker loads. Sizes are bytes.
 * Thread-safe.
 */
@NullMarked
public final class MetadataBudget {
    /** A holder may have this many bytes for each that stays free. */
    private static final int HELD_PER_FREE = 4;

    /** A topic may always have this much in settings, about ten ordinary ones. The limit on partitions bounds the sum. */
    private static final int ORDINARY_SETTINGS_BYTES = 3 << 10;

    /** Each of the administrators' kinds may always have this part of the pool's guarantee, so that they can stop a runaway job. */
    private static final int GUARANTEE_PER_RESERVE = 16;

    /** Below the four fifths at which one holder is refused. */
    private static final double FILLING_SHARE = 0.7;

    /** The holders are counted again after so many records, or once the size has changed by the limit divided by this. */
    private static final int RECOUNT_STEP = 256;

    private record Count(long offset, long bytes, Holders holders) {}

    /** @param broker the one whose smaller heap sets the limit; null if this broker's pool does */
    private record Limit(long bytes, @Nullable Integer broker) {}

    private final MemoryPool pool;
    private final List<MemoryPool> storedState;
    private final long heapBytes;

    /** An operator's limit holds whatever the brokers' heaps are. */
    private final boolean isConfigured;

    private volatile @Nullable Count count;

    public MetadataBudget(MemoryPlan plan, BrokerConfig config) {
        this.pool = plan.pool(Pool.METADATA);
        this.storedState = Stream.of(Pool.GROUPS, Pool.TRANSACTIONAL_IDS, Pool.SCHEMAS)
                .map(plan::pool)
                .toList();
        this.heapBytes = plan.sizeBytes(Pool.Area.HEAP);
        this.isConfigured = config.get(MemoryProperties.METADATA) != null;
    }

    /** Starts the account of one request, which finds the metadata as in this image. */
    public Growth growth(MetadataImage image, Permissions sender) {
        return new RequestGrowth(image, sender);
    }

    /** Returns this broker's finding for the health check, if the metadata is near its limit or growth was just refused. */
    public Optional<Problem> problem(int nodeId, MetadataImage image, Permissions reader) {
        Limit limit = limit(image);
        long usedBytes = image.size().bytes();
        // The smallest broker reports its own limit.
        boolean isFilling = limit.broker() == null && usedBytes > FILLING_SHARE * limit.bytes();
        if (!isFilling && !pool.isRefusing()) {
            return Optional.empty();
        }
        boolean isFull = pool.isRefusing() || usedBytes >= limit.bytes();
        String message = "Broker %s finds the cluster metadata %s: %s"
                .formatted(nodeId, isFull ? "full" : "nearly full", describe(image, usedBytes, limit, reader));
        return Optional.of(new Problem(pool.name(), isFull, false, message, pool.remedy(), List.of()));
    }

    private Limit limit(MetadataImage image) {
        if (isConfigured) {
            return new Limit(pool.limitBytes(), null);
        }
        Limit limit = limitOn(null, pool.limitBytes(), pool.guaranteedBytes(), image);
        for (int broker : image.brokers().keySet()) {
            // Registrations round down to MiB.
            long otherHeapBytes = image.featureSupport(broker).heapBytes().orElse(Long.MAX_VALUE);
            if (otherHeapBytes >> 20 < heapBytes >> 20) {
                double scale = (double) otherHeapBytes / heapBytes;
                Limit other = limitOn(
                        broker, (long) (scale * pool.maxBytes()), (long) (scale * pool.guaranteedBytes()), image);
                limit = other.bytes() < limit.bytes() ? other : limit;
            }
        }
        return limit;
    }

    /** Topics and partitions have their own limit, and do not use up the pool's guarantee. */
    private static Limit limitOn(@Nullable Integer broker, long poolBytes, long guaranteedBytes, MetadataImage image) {
        return new Limit(Math.max(poolBytes, guaranteedBytes + image.size().bytes(Kind.TOPICS)), broker);
    }

    private Holders holders(MetadataImage image, Limit limit) {
        Count last = count;
        long bytes = image.size().bytes();
        if (last == null
                || Math.abs(image.offset() - last.offset()) >= RECOUNT_STEP
                || Math.abs(bytes - last.bytes()) >= limit.bytes() / RECOUNT_STEP) {
            last = new Count(image.offset(), bytes, new Holders(image));
            count = last;
        }
        return last.holders();
    }

    private String describe(MetadataImage image, long usedBytes, Limit limit, Permissions reader) {
        String largest = holders(image, limit).largest(reader);
        return "it takes %s of %s%s, and one holder may have four fifths of what the others leave%s"
                .formatted(
                        format(usedBytes),
                        format(limit.bytes()),
                        limit.broker() == null ? "" : " on broker " + limit.broker() + ", which has the smallest heap",
                        largest.isEmpty() ? "" : ". Largest: " + largest);
    }

    /** Counts all that the request has added against each of its holders, which errs towards the limit. For one thread. */
    private final class RequestGrowth implements Growth {
        private final MetadataImage image;
        private final Permissions sender;
        private final Limit limit;
        private final long usedBytes;
        private long addedBytes;

        // Both are null until the request first needs them.
        private @Nullable Long teamBytes;
        private @Nullable Refusal refusal;

        RequestGrowth(MetadataImage image, Permissions sender) {
            this.image = image;
            this.sender = sender;
            this.limit = limit(image);
            this.usedBytes = image.size().bytes();
        }

        @Override
        public void admit(ConfigResource resource, Map<String, String> before, Map<String, String> after) {
            long afterBytes = MetadataSize.ofSettings(resource, after);
            long bytes = afterBytes - MetadataSize.ofSettings(resource, before);
            Kind kind = Kind.ofSettings(resource.type());
            if (kind != Kind.TOPIC_SETTINGS && kind != Kind.GROUP_SETTINGS) {
                admit(kind, bytes);
                return;
            }
            boolean isOrdinary = kind == Kind.TOPIC_SETTINGS && afterBytes <= ORDINARY_SETTINGS_BYTES;
            // Counting a holder's bytes is costly, so skip it while all used bytes would fit one holder.
            take(bytes, bytes <= 0 || isOrdinary || fits(usedBytes, bytes) || fits(heldBytes(resource), bytes));
        }

        @Override
        public void admit(Kind kind, long bytes) {
            long heldBytes = image.size().bytes(kind);
            boolean isInReserve = heldBytes + addedBytes + bytes <= pool.guaranteedBytes() / GUARANTEE_PER_RESERVE;
            take(bytes, bytes <= 0 || isInReserve || fits(heldBytes, bytes));
        }

        @Override
        public long storedStateBytes() {
            return storedState.stream().mapToLong(MemoryPool::usedBytes).sum();
        }

        private boolean fits(long heldBytes, long bytes) {
            long freeBytes = limit.bytes() - usedBytes - addedBytes - bytes;
            return (heldBytes + addedBytes + bytes) / HELD_PER_FREE <= freeBytes;
        }

        private long heldBytes(ConfigResource resource) {
            Holders holders = holders(image, limit);
            if (teamBytes == null) {
                teamBytes = holders.bytesOfTeam(sender);
            }
            return Math.max(teamBytes, holders.bytesLike(resource));
        }

        private void take(long bytes, boolean isAdmitted) {
            if (isAdmitted) {
                addedBytes += Math.max(0, bytes);
                return;
            }
            if (refusal == null) {
                pool.refuse();
                refusal = new Refusal(
                        ErrorCode.POLICY_VIOLATION,
                        "The cluster metadata has no capacity for this change: %s. %s"
                                .formatted(describe(image, usedBytes + addedBytes, limit, sender), pool.remedy()));
            }
            throw refusal;
        }
    }
}
