package io.flotilla.broker;

import io.flotilla.broker.api.admin.ElectLeadersHandler;
import io.flotilla.broker.api.internal.TransferLeaderHandler;
import io.flotilla.broker.balance.DiskRelief;
import io.flotilla.broker.balance.LeaderBalancer;
import io.flotilla.broker.balance.RoomQuery;
import io.flotilla.broker.balance.RoomyTransfer;
import io.flotilla.broker.component.Component;
import io.flotilla.broker.config.BalanceProperties;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.StorageProperties;
import io.flotilla.broker.request.Handler;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** Leadership transfers: on request, back to preferred replicas, and away from full or hanging disks. */
@NullMarked
final class BalanceComponent implements Component {
    private final BrokerParts parts;
    private final TransferLeaderHandler transfer;
    private final LeaderBalancer balancer;
    private final DiskRelief diskRelief;

    BalanceComponent(BrokerParts parts) {
        this.parts = parts;
        BrokerConfig config = parts.config();
        int nodeId = config.nodeId();
        RoomQuery freeSpace = new RoomQuery(parts.peers(), config.get(StorageProperties.MIN_FREE_BYTES));
        this.transfer = new TransferLeaderHandler(nodeId, parts.replicas(), parts.peers());
        this.balancer = new LeaderBalancer(
                parts.metadataLoop(),
                parts.view(),
                new RoomyTransfer(nodeId, parts.replicas(), parts.metadata(), freeSpace, transfer),
                parts::leadsMetadata,
                config);
        this.diskRelief = new DiskRelief(nodeId, parts.metadataLoop(), parts.replicas(), parts.metadata(), freeSpace);
    }

    @Override
    public List<Handler<?, ?>> handlers() {
        return List.of(new ElectLeadersHandler(parts.view(), transfer), transfer);
    }

    @Override
    public void start() {
        if (parts.config().get(BalanceProperties.AUTO_LEADER_REBALANCE)) {
            balancer.start();
        }
        diskRelief.start();
    }

    @Override
    public CompletableFuture<Void> stop() {
        balancer.stop();
        diskRelief.stop();
        return CompletableFuture.completedFuture(null);
    }
}
