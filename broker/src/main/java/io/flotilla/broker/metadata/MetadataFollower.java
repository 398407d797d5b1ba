package io.flotilla.broker.metadata;

import io.flotilla.broker.coordinator.LedPartition;
import io.flotilla.broker.coordinator.Replay;
import io.flotilla.broker.coordinator.ReplicaListener;
import io.flotilla.broker.env.EventLoop;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this broker's image up to date with the committed part of the metadata log, whoever leads it. Reads one chunk at a
 * time and publishes one image per chunk, so a long log is caught up with in few images. When the log starts after the image, the
 * image stays until the snapshot at the log start is read whole. To be registered as a listener of the metadata replica on every
 * broker.
 */
public final class MetadataFollower implements ReplicaListener, MetadataCache {
    private static final Logger LOG = LoggerFactory.getLogger(MetadataFollower.class);
    private static final int CHUNK_BYTES = 1 << 20;
    private static final long RETRY_MS = 100;

    private final EventLoop loop;
    private final MetadataLoader loader = new MetadataLoader();
    private final Replay replay = new Replay(loader::replay);
    private final List<Consumer<MetadataImage>> listeners = new ArrayList<>();
    private volatile MetadataImage image = MetadataImage.EMPTY;

    private LedPartition partition;
    private long highWatermark;
    private boolean reading;
    private volatile boolean broken;

    /** @param loop the metadata partition's */
    public MetadataFollower(EventLoop loop) {
        this.loop = loop;
    }

    @Override
    public MetadataImage image() {
        return image;
    }

    /** The loader behind the image, for the controller to share. Use it on the metadata's loop. */
    public MetadataLoader loader() {
        return loader;
    }

    /** Whether there is something in the log that could not be understood: the image stays as it was before. Any thread. */
    public boolean isBroken() {
        return broken;
    }

    @Override
    public void subscribe(Consumer<MetadataImage> listener) {
        if (loop.inEventLoop()) {
            listeners.add(listener);
            listener.accept(image);
        } else {
            loop.execute(() -> subscribe(listener));
        }
    }

    @Override
    public void leading(LedPartition partition) {}

    @Override
    public void notLeading() {}

    @Override
    public void committed(LedPartition partition, long highWatermark) {
        if (partition.loop() != loop) {
            throw new IllegalArgumentException("the metadata partition lives on another loop");
        }
        this.partition = partition;
        this.highWatermark = highWatermark;
        readOn();
    }

    private void readOn() {
        if (reading || broken) {
            return;
        }
        replay.skipTo(partition.logStartOffset());
        if (replay.next() < highWatermark) {
            reading = true;
            partition.readCommitted(replay.next(), CHUNK_BYTES).whenComplete(this::arrived);
        }
    }

    private void arrived(ByteBuf chunk, Throwable failure) {
        reading = false;
        if (failure != null) {
            LOG.warn(
                    "Failed to read the cluster metadata at offset {}; retrying: {}",
                    replay.next(),
                    failure.toString());
            loop.schedule(this::readOn, RETRY_MS);
            return;
        }
        try {
            replay.take(chunk);
        } catch (RuntimeException e) {
            broken = true;
            LOG.error(
                    "Failed to apply the metadata log at offset {}; this broker no longer follows it",
                    replay.next(),
                    e);
            return;
        } finally {
            chunk.release();
        }
        if (loader.state().offset > image.offset()) {
            publish();
        }
        loop.execute(this::readOn);
    }

    private void publish() {
        image = loader.state().image();
        for (Consumer<MetadataImage> listener : listeners) {
            try {
                listener.accept(image);
            } catch (RuntimeException e) {
                LOG.error("A listener failed on the metadata up to offset {}", image.offset(), e);
            }
        }
    }
}
