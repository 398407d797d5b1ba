package io.flotilla.broker.features.coordinators;

import io.flotilla.broker.api.sharegroup.AlterShareGroupOffsetsHandler;
import io.flotilla.broker.api.sharegroup.DeleteShareGroupOffsetsHandler;
import io.flotilla.broker.api.sharegroup.DescribeShareGroupOffsetsHandler;
import io.flotilla.broker.api.sharegroup.ShareGroupCalls;
import io.flotilla.broker.api.sharegroup.ShareGroupDescribeHandler;
import io.flotilla.broker.api.sharegroup.ShareGroupHeartbeatHandler;
import io.flotilla.broker.component.Component;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.properties.ShareCoordinatorProperties;
import io.flotilla.broker.core.BrokerParts;
import io.flotilla.broker.group.share.ShareGroups;
import io.flotilla.broker.group.share.ShareRules;
import io.flotilla.broker.internaltopic.LogBounds;
import io.flotilla.broker.metadata.Feature;
import io.flotilla.broker.metadata.GroupConfigs;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.sharestate.ShareOffsets;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The members of share groups, on the group coordinators, and the administration of their offsets. */
@NullMarked
public final class ShareGroupComponent implements Component {
    private final BrokerParts parts;
    private final ShareOffsets offsets;
    private final LogBounds logs;
    private final ShareGroupCalls calls;

    public ShareGroupComponent(BrokerParts parts, GroupComponent groups, ShareOffsets offsets) {
        BrokerConfig config = parts.config();
        this.parts = parts;
        this.offsets = offsets;
        this.logs = groups.logs();
        this.calls = new ShareGroupCalls(groups.coordinators(), parts.gate(Feature.SHARE_GROUPS, 1));
        ShareRules rules = new ShareRules(
                new GroupConfigs(config),
                config.get(ShareCoordinatorProperties.MAX_GROUP_SIZE),
                parts.metrics()
                        .counter(
                                "flotilla_share_group_rebalances",
                                "Assignments of share groups that this broker computed"));
        groups.addType(context -> new ShareGroups(context, rules, offsets::deleteGroup));
    }

    @Override
    public List<Handler<?, ?>> handlers() {
        MetadataCache metadata = parts.metadata();
        return List.of(
                new ShareGroupHeartbeatHandler(calls),
                new ShareGroupDescribeHandler(calls),
                parts.upToDate(new DescribeShareGroupOffsetsHandler(calls, offsets, logs, metadata)),
                parts.upToDate(new AlterShareGroupOffsetsHandler(calls, offsets, metadata)),
                parts.upToDate(new DeleteShareGroupOffsetsHandler(calls, offsets, metadata)));
    }
}
