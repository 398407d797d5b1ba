package io.flotilla.broker.objectstore.cluster;

import io.flotilla.broker.metadata.ConfigResource;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.RecordType;
import io.flotilla.fuzz.Fuzz;
import io.flotilla.wire.message.ClusterAclRecord;
import io.flotilla.wire.message.ClusterConfigRecord;
import io.flotilla.wire.message.ClusterQuotaRecord;
import io.flotilla.wire.message.ClusterScramCredentialRecord;
import io.flotilla.wire.message.ClusterScramKeyRecord;
import io.flotilla.wire.message.MalformedMessageException;
import io.flotilla.wire.message.Message;
import io.flotilla.wire.message.SavedCluster;
import io.flotilla.wire.message.SavedOffsets;
import io.flotilla.wire.message.SavedTopic;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * A backup's topic, offsets or cluster state is refused as malformed, or survives a round trip. A restore can plan with any state that was
 * read. An input is what follows an object's checksum and version.
 */
public final class SavedStateFuzzer {
    private static final short VERSION = 0;

    private SavedStateFuzzer() {}

    public static List<byte[]> seeds() {
        UUID id = new UUID(1, 2);
        byte[] key = new byte[32];
        List<SavedCluster.Entry> records = Stream.<Message>of(
                        new ClusterScramKeyRecord(key),
                        new ClusterScramCredentialRecord("ann", (byte) 1, 4096, key, key, key, 0),
                        new ClusterAclRecord(false, (byte) 2, "t", (byte) 3, "Group:g", "*", (byte) 3, (byte) 3, null),
                        new ClusterQuotaRecord("ann", null, null, "producer_byte_rate", 1, false),
                        new ClusterConfigRecord(ConfigResource.BROKER, "", "log.retention.ms", "1"),
                        new ClusterConfigRecord(ConfigResource.GROUP, "g", "share.auto.offset.reset", "earliest"),
                        new ClusterConfigRecord(ConfigResource.CLIENT_METRICS, "all", "metrics", "*"))
                .map(RecordType::encode)
                .map(record -> new SavedCluster.Entry(record.key(), record.value()))
                .toList();
        SavedCluster.Topic topic =
                new SavedCluster.Topic("t", id, 1, (short) 3, List.of(new SavedCluster.Config("a", "b")), true, false);
        return List.of(
                bytes(new SavedCluster(1, records, List.of(topic), List.of("folder/"), List.of("a link"))),
                bytes(SavedOffsets.builder()
                        .offsets(List.of(new SavedOffsets.Offset("g", id, 0, 1, "", 0, "")))
                        .savedMs(1)
                        .build()),
                bytes(SavedTopic.builder()
                        .name("t")
                        .backupId(id)
                        .deletedMs(1)
                        .cleanupPolicy("compact")
                        .build()));
    }

    public static void fuzzerTestOneInput(byte[] input) {
        read(SavedTopic::read, input);
        read(SavedOffsets::read, input);
        read(SavedCluster::read, input).ifPresent(SavedStateFuzzer::restore);
    }

    private static <T extends Message> Optional<T> read(BiFunction<ByteBuf, Short, T> reader, byte[] input) {
        T saved;
        try {
            saved = reader.apply(Unpooled.wrappedBuffer(input), VERSION);
        } catch (MalformedMessageException refused) {
            return Optional.empty();
        }
        Fuzz.check(
                reader.apply(Unpooled.wrappedBuffer(bytes(saved)), VERSION).equals(saved),
                "it changed in a round trip");
        return Optional.of(saved);
    }

    private static void restore(SavedCluster saved) {
        new StateRestore(saved, List.of(), MetadataImage.EMPTY, false).respond(MetadataImage.EMPTY);
        SavedCluster once = save(ClusterState.decode(saved, skipped -> {}));
        SavedCluster twice = save(ClusterState.decode(once, problem -> Fuzz.check(false, problem)));
        Fuzz.check(twice.records().containsAll(once.records()), "a second restore loses a record");
    }

    private static SavedCluster save(MetadataImage image) {
        return new ClusterState(
                        image.scramUsers(),
                        image.acls(),
                        image.quotas(),
                        ClusterState.settingsOf(image),
                        List.of(),
                        List.of(),
                        List.of())
                .encode(0);
    }

    private static byte[] bytes(Message message) {
        byte[] bytes = new byte[message.size(VERSION)];
        message.write(Unpooled.wrappedBuffer(bytes).clear(), VERSION);
        return bytes;
    }
}
