package io.flotilla.broker.features.monitoring;

import io.flotilla.broker.component.Component;
import io.flotilla.broker.config.properties.MetricsProperties;
import io.flotilla.broker.core.BrokerParts;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.features.coordinators.GroupComponent;
import io.flotilla.broker.lag.CommitReader;
import io.flotilla.broker.lag.DescribeExpiredHandler;
import io.flotilla.broker.lag.DescribeLagHandler;
import io.flotilla.broker.lag.DescribeQueueHandler;
import io.flotilla.broker.lag.ExpiredRecords;
import io.flotilla.broker.lag.GroupCounts;
import io.flotilla.broker.lag.GroupLag;
import io.flotilla.broker.lag.GrouplessLag;
import io.flotilla.broker.lag.LagProbe;
import io.flotilla.broker.lag.MeasureLagHandler;
import io.flotilla.broker.lag.OvertakenGroups;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metrics.SeriesSource;
import io.flotilla.broker.monitor.DescribeTrafficHandler;
import io.flotilla.broker.monitor.PartitionHealth;
import io.flotilla.broker.monitor.TopicSeries;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.share.SharePartitions;
import io.flotilla.broker.table.DescribeTablesHandler;
import io.flotilla.broker.table.TableSeries;
import io.flotilla.broker.table.Tables;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The metrics of partitions, topics and groups. It works only on request. */
@NullMarked
public final class MetricsComponent implements Component {
    private final BrokerParts parts;
    private final SharePartitions shares;
    private final Tables tables;
    private final DescribeExpiredHandler describeExpired;
    private final DescribeQueueHandler describeQueue;
    private final DescribeLagHandler describeLag;
    private final GrouplessLag groupless;

    public MetricsComponent(
            BrokerParts parts,
            GroupComponent groups,
            CommitReader commits,
            SharePartitions shares,
            SeriesSource mirrors,
            Tables tables,
            ExpiredRecords expired) {
        this.tables = tables;
        this.parts = parts;
        this.shares = shares;
        new PartitionHealth(parts.view(), parts.leaders(), parts.replicas()).report(parts.metrics());
        EventLoop loop = parts.metadataLoop();
        LagProbe probe = new LagProbe(parts.view(), parts.leaders(), parts.controller(), loop);
        this.describeLag = new DescribeLagHandler(
                commits, probe, parts.view(), parts.environment().clock());
        this.describeExpired = new DescribeExpiredHandler(expired, new OvertakenGroups(commits, probe, loop));
        this.describeQueue =
                new DescribeQueueHandler(commits, probe, parts.environment().clock());

        boolean perPartition = parts.config().get(MetricsProperties.PER_PARTITION);
        int maxSeries = parts.config().get(MetricsProperties.MAX_SERIES);
        GroupLag lag = new GroupLag(
                commits, probe, loop, parts.environment().clock(), parts.metrics(), perPartition ? maxSeries : 0);
        this.groupless = new GrouplessLag(
                parts.config().nodeId(),
                parts.usage().positions(),
                parts.view(),
                parts.controller(),
                new LagProbe(parts.view(), parts.leaders(), parts.controller(), loop),
                loop,
                parts.environment().clock(),
                parts.config().get(MetricsProperties.MAX_USERS));
        TopicSeries topics = new TopicSeries(parts.metadata(), parts.replicas(), perPartition);
        parts.metrics()
                .series(
                        List.of(
                                new GroupCounts(groups.coordinators()),
                                mirrors,
                                new TableSeries(tables),
                                lag,
                                groupless,
                                expired,
                                topics,
                                shares.series(),
                                groups.coordinators().rebalanceSeries(),
                                parts.usage().users()),
                        maxSeries);
    }

    public GrouplessLag grouplessLag() {
        return groupless;
    }

    @Override
    public List<Handler<?, ?>> handlers() {
        return List.of(
                new MeasureLagHandler(parts.replicas(), shares),
                describeQueue,
                describeLag,
                describeExpired,
                new DescribeTablesHandler(tables),
                new DescribeTrafficHandler(
                        parts.metrics(),
                        parts.shards().metrics(),
                        () -> parts.metadata().image(),
                        parts.environment().clock()));
    }

    @Override
    public void metadataChanged(MetadataImage image) {
        parts.shards().metrics().forgetDeleted(image);
    }
}
