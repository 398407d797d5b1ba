package io.flotilla.broker.objectstore.cluster;

import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.controller.MetadataLeader;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.objectstore.backup.FolderWriter;
import io.flotilla.broker.objectstore.backup.Revision;
import io.flotilla.broker.objectstore.write.StoreCalls;
import io.flotilla.broker.objectstore.write.TierServices;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What the savers of the cluster's state see of their broker.
 *
 * @param loop the metadata loop, on which they all run
 * @param leaderTerm the term in which this broker leads the metadata; empty if it does not
 */
public record BackupContext(
        EventLoop loop,
        TierServices tier,
        MetadataCache metadata,
        Function<MetadataImage, ConfigLayers> layers,
        Supplier<OptionalInt> leaderTerm,
        MetadataLeader controller) {
    MetadataImage image() {
        return metadata.image();
    }

    /** The revision of what this broker saves of an image; null unless it leads the metadata. */
    @Nullable
    Revision revision(MetadataImage image) {
        OptionalInt term = leaderTerm.get();
        return term.isPresent() ? tier.revision(term.getAsInt(), image.offset()) : null;
    }

    FolderWriter writer() {
        return tier.folders();
    }

    long nowMs() {
        return tier.environment().clock().millis();
    }

    /** Runs blocking work with the store; the result completes on the loop. */
    <T> CompletableFuture<T> call(StoreCalls.Call<T> call) {
        return tier.store().run(loop, call);
    }
}
