package io.flotilla.broker.core;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.broker.env.Backoff;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.peer.Peers;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.broker.request.ApiException;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.MetadataBegunRequest;
import io.flotilla.wire.message.MetadataBegunResponse;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whom a broker without a metadata log takes for the metadata group. In a cluster that starts for the first time these
 * are the voters that its properties name. A voter that has lost its disk looks the same, but it has voted and acknowledged
 * before, and must not take part as if it had not. So it asks the others: where one of them has entries, this broker has lost its
 * own, and learns the group from its leader; where none has, they begin together. A majority is enough for that, once those that
 * live have had the time to answer. On the metadata partition's loop.
 *
 * <p>The voters may have changed since the properties were written, in the extreme from this broker alone to others. Those then
 * call it, which tells that there is a cluster already: it does not found another one.
 */
public final class MetadataBirth {
    private static final Logger LOG = LoggerFactory.getLogger(MetadataBirth.class);
    private static final long FIRST_RETRY_MS = 10;
    private static final long MAX_RETRY_MS = 100;
    private static final long TIMEOUT_MS = 1_000;
    /** Brokers that live have called and answered by then: they dial at least twice a second. */
    private static final long PATIENCE_MS = 1_000;

    private final int nodeId;
    private final Collection<Integer> voters;
    /** No voters are named: nobody is to join this broker. */
    private final boolean isAlone;

    private final boolean hasLog;
    private final EventLoop loop;
    private final Peers peers;
    private final Supplier<String> cluster;
    private final Supplier<ReplicaView> replica;
    private final TreeMap<Integer, Boolean> answers = new TreeMap<>();
    private final CompletableFuture<Collection<Integer>> found = new CompletableFuture<>();
    private boolean patient = true;

    /**
     * @param hasLog whether this broker has a metadata log
     * @param cluster the cluster to which this broker's data belongs, or a broker that has called it; null if neither is known
     * @param replica this broker's replica of the metadata log, or null until it is open
     */
    MetadataBirth(
            BrokerConfig config,
            boolean hasLog,
            EventLoop loop,
            Peers peers,
            Supplier<String> cluster,
            Supplier<ReplicaView> replica) {
        this.nodeId = config.nodeId();
        this.voters = config.voters().keySet();
        this.isAlone = config.get(BrokerProperties.VOTERS) == null;
        this.hasLog = hasLog;
        this.loop = loop;
        this.peers = peers;
        this.cluster = cluster;
        this.replica = replica;
    }

    /**
     * Whether the metadata log of this broker has entries. Fails as long as that is not known: were it said of one that has none,
     * others would wait to learn from it, and nobody would begin. Any thread.
     */
    public CompletableFuture<Boolean> begun() {
        ReplicaView open = replica.get();
        if (open != null) {
            return CompletableFuture.supplyAsync(() -> open.quorum().status().lastIndex() > 0, open.loop());
        }
        return hasLog
                ? CompletableFuture.failedFuture(
                        new ApiException(ErrorCode.LEADER_NOT_AVAILABLE, "the metadata log is being opened"))
                : CompletableFuture.completedFuture(false);
    }

    /**
     * Completes with the first members of the group, none if they are to be learnt. Fails with {@link BootstrapException} when there
     * is a cluster, but none of the voters has its metadata. To be called once.
     */
    CompletableFuture<Collection<Integer>> members() {
        if (!voters.contains(nodeId)) {
            found.complete(List.of());
        } else if (hasLog || isAlone && cluster.get() == null) {
            found.complete(voters);
        } else {
            loop.schedule(
                    () -> {
                        patient = false;
                        decide();
                    },
                    PATIENCE_MS);
            ask(new Backoff(FIRST_RETRY_MS, MAX_RETRY_MS));
        }
        return found;
    }

    private void ask(Backoff backoff) {
        MetadataBegunRequest request = new MetadataBegunRequest(nodeId);
        for (int voter : voters) {
            if (voter != nodeId) {
                peers.<MetadataBegunResponse>call(voter, ApiKey.METADATA_BEGUN, (short) 0, request, TIMEOUT_MS)
                        .thenAccept(response -> {
                            boolean begun = response.begun();
                            boolean answered = response.errorCode() == 0;
                            loop.execute(() -> answered(voter, answered, begun));
                        });
            }
        }
        loop.schedule(
                () -> {
                    if (!found.isDone()) {
                        ask(backoff);
                    }
                },
                backoff.nextMs());
    }

    private void answered(int voter, boolean valid, boolean begun) {
        if (!valid || found.isDone()) {
            return;
        }
        answers.put(voter, begun);
        if (begun) {
            LOG.info("Broker {} has cluster metadata and this broker has none: replicating it from the others", voter);
            found.complete(List.of());
        } else {
            decide();
        }
    }

    /** Called as long as no voter is known to have metadata. */
    private void decide() {
        boolean all = answers.size() == voters.size() - 1;
        boolean majority = answers.size() + 1 > voters.size() / 2;
        String known = cluster.get();
        if (found.isDone()) {
            return;
        }
        // An only voter has nobody to ask, and can but wait for calls.
        if (known == null && majority && (!patient || all && voters.size() > 1)) {
            found.complete(voters);
        } else if (known != null && all && !patient) {
            found.completeExceptionally(new BootstrapException("There is a cluster " + known
                    + ", but no voter in controller.quorum.voters has its metadata. Put back the"
                    + " log directory that has it; or, if the cluster has other voters now, name them there. Then start"
                    + " this broker again"));
        }
    }
}
