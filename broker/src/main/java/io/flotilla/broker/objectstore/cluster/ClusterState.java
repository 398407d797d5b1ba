package io.flotilla.broker.objectstore.cluster;

import io.flotilla.broker.config.BrokerSettings;
import io.flotilla.broker.config.properties.Tiering;
import io.flotilla.broker.config.properties.UploadProperties;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.cut.OffsetReader;
import io.flotilla.broker.metadata.ConfigResource;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.MetadataState;
import io.flotilla.broker.metadata.RecordType;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.broker.metadata.security.AclRecords;
import io.flotilla.broker.metadata.security.ScramUsers;
import io.flotilla.broker.objectstore.backup.BackupMode;
import io.flotilla.broker.objectstore.backup.OffsetFolders;
import io.flotilla.broker.quota.QuotaTable;
import io.flotilla.broker.security.acl.Acls;
import io.flotilla.wire.message.ClusterConfigRecord;
import io.flotilla.wire.message.Message;
import io.flotilla.wire.message.SavedCluster;
import io.flotilla.wire.record.Record;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** What a backup holds of one metadata image. Immutable, and cheap to build and compare however many ACLs, quotas and users there are. */
record ClusterState(
        ScramUsers users,
        Acls acls,
        QuotaTable quotas,
        Map<ConfigResource, Map<String, String>> settings,
        List<SavedCluster.Topic> topics,
        List<String> offsetFolders,
        List<String> leftOut) {
    static ClusterState of(MetadataImage image, ConfigLayers layers) {
        boolean withUsers = layers.value(UploadProperties.BACKUP_USERS);
        List<SavedCluster.Topic> topics = image.topics().stream()
                .filter(topic -> !topic.internal())
                .map(topic -> define(topic, layers))
                // An empty topic of its name would keep a new link from mirroring it.
                .filter(topic -> topic.saved() || !isMirror(image, topic.topicId()))
                .toList();
        return new ClusterState(
                withUsers ? image.scramUsers() : ScramUsers.NONE,
                image.acls(),
                image.quotas(),
                settingsOf(image),
                topics,
                topics.stream().anyMatch(SavedCluster.Topic::saved) ? offsetFoldersOf(image) : List.of(),
                leftOutOf(image, withUsers));
    }

    /** The settings of the cluster, of groups and of subscriptions to client metrics. */
    static Map<ConfigResource, Map<String, String>> settingsOf(MetadataImage image) {
        Map<String, String> cluster = new TreeMap<>(image.clusterConfigs());
        // Older releases stored security settings, which may be secret.
        cluster.keySet().removeIf(name -> {
            Property<?> property = BrokerSettings.find(name);
            return property != null && !BrokerSettings.isAlterable(property);
        });
        Map<ConfigResource, Map<String, String>> all = new LinkedHashMap<>();
        all.put(new ConfigResource(ConfigResource.BROKER, ""), cluster);
        image.configuredGroups()
                .forEach(group -> all.put(new ConfigResource(ConfigResource.GROUP, group), image.groupConfigs(group)));
        image.clientMetrics()
                .forEach((name, values) -> all.put(new ConfigResource(ConfigResource.CLIENT_METRICS, name), values));
        return all;
    }

    private static boolean isMirror(MetadataImage image, UUID topicId) {
        MirrorTopic mirror = image.mirrors().topic(topicId);
        return mirror != null && mirror.stage().copies();
    }

    private static SavedCluster.Topic define(TopicInfo topic, ConfigLayers layers) {
        List<SavedCluster.Config> configs = topic.configs().entrySet().stream()
                .map(entry -> new SavedCluster.Config(entry.getKey(), entry.getValue()))
                .toList();
        return new SavedCluster.Topic(
                topic.name(),
                topic.id(),
                topic.partitions(),
                (short) topic.targets().get(0).size(),
                configs,
                BackupMode.of(topic, layers).isSaved(),
                Tiering.of(topic.configs(), layers).lagsByChoice());
    }

    private static List<String> offsetFoldersOf(MetadataImage image) {
        return OffsetReader.topics(image).stream()
                .flatMap(topic -> IntStream.range(0, topic.partitions())
                        .mapToObj(partition -> OffsetFolders.prefix(image.clusterId(), topic, partition)))
                .toList();
    }

    private static List<String> leftOutOf(MetadataImage image, boolean withUsers) {
        List<String> leftOut = new ArrayList<>();
        int users = image.scramUsers().byName().size();
        if (!withUsers && users > 0) {
            leftOut.add("the users (" + users + "), because " + UploadProperties.BACKUP_USERS + " was false");
        }
        image.brokers().keySet().stream()
                .filter(broker -> !image.brokerConfigs(broker).isEmpty())
                .forEach(broker -> leftOut.add("the settings of broker " + broker + ": "
                        + String.join(", ", image.brokerConfigs(broker).keySet())));
        image.mirrors()
                .links()
                .keySet()
                .forEach(link -> leftOut.add("mirror link " + link + ", and its topics without a backup"));
        return leftOut;
    }

    SavedCluster encode(long nowMs) {
        List<Message> records = new ArrayList<>(users.toRecords());
        acls.all().forEach(acl -> records.add(AclRecords.of(acl, false)));
        records.addAll(quotas.toRecords());
        settings.forEach((resource, values) -> values.forEach(
                (name, value) -> records.add(new ClusterConfigRecord(resource.type(), resource.name(), name, value))));
        List<SavedCluster.Entry> entries = records.stream()
                .map(RecordType::encode)
                .map(record -> new SavedCluster.Entry(record.key(), record.value()))
                .toList();
        return new SavedCluster(nowMs, entries, topics, offsetFolders, leftOut);
    }

    /** Replays saved records into an image without brokers and topics. Skips and reports those that this release cannot read. */
    static MetadataImage decode(SavedCluster saved, Consumer<String> problems) {
        MetadataState state = new MetadataState();
        for (SavedCluster.Entry entry : saved.records()) {
            try {
                state.replay(new Record(
                        0, 0, Unpooled.wrappedBuffer(entry.key()), Unpooled.wrappedBuffer(entry.value()), List.of()));
            } catch (RuntimeException e) {
                problems.accept("This release cannot read a part of the saved state: " + e.getMessage());
            }
        }
        return state.image();
    }
}
