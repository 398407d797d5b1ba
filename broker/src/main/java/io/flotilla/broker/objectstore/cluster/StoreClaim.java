package io.flotilla.broker.objectstore.cluster;

import static io.flotilla.wire.message.Message.ZERO_UUID;

import io.flotilla.broker.controller.MetadataLeader;
import io.flotilla.broker.env.RandomSource;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.log.remote.store.ClusterStore.Mark;
import io.flotilla.wire.format.FormatGate;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * One attempt to make a store the cluster's: first write its mark there, then {@link #commit}. A crash in between leaves a mark that
 * counts for nothing, and the earlier claim stands.
 *
 * @param previous the token that it replaces
 */
public record StoreClaim(Mark mark, UUID previous) {
    public static StoreClaim after(MetadataImage image, RandomSource random) {
        UUID token = image.features().allows(FormatGate.STORE_TOKENS) ? random.newUuid() : ZERO_UUID;
        return new StoreClaim(new Mark(image.clusterId(), token), image.storeToken());
    }

    /** The mark that brokers look for. A cluster gets its backup id only once it has claimed a store. */
    public static Optional<Mark> current(MetadataImage image) {
        return image.backupId().equals(ZERO_UUID)
                ? Optional.empty()
                : Optional.of(new Mark(image.clusterId(), image.storeToken()));
    }

    /** From now on, every store without the mark is away. Fails unless this broker leads the metadata. */
    public CompletableFuture<Void> commit(MetadataLeader controller) {
        return mark.token().equals(ZERO_UUID)
                ? CompletableFuture.completedFuture(null)
                : controller.run(machine -> machine.backups().claimStore(previous, mark.token()));
    }
}
