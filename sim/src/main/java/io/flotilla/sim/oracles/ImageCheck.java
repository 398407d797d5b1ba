package io.flotilla.sim.oracles;

import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.sim.world.SimWorld;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Checks that all metadata images at one offset of one history are equal, whether a broker replayed the whole log or loaded a snapshot,
 * and that an image names every topic that differs from the broker's last one.
 */
@NullMarked
final class ImageCheck {
    private record Position(CommittedLog history, long offset) {}

    private final SimWorld world;
    private final Map<Position, MetadataImage> firstByPosition = new HashMap<>();
    private final Map<Integer, MetadataImage> lastByBroker = new HashMap<>();

    ImageCheck(SimWorld world) {
        this.world = world;
    }

    /** Takes the image that a broker has now. */
    @SuppressWarnings("ReferenceEquality") // Only skips an image that was checked.
    void check(int broker, MetadataImage image, CommittedLog history) {
        if (lastByBroker.get(broker) == image) {
            return;
        }
        MetadataImage last = lastByBroker.put(broker, image);
        if (last != null) {
            checkChanges(broker, last, image);
        }
        MetadataImage first = firstByPosition.computeIfAbsent(new Position(history, image.offset()), _ -> image);
        // By reflection, so that a new field is compared too.
        for (Field field : MetadataImage.class.getDeclaredFields()) {
            boolean isState = !Modifier.isStatic(field.getModifiers()) && !Modifier.isTransient(field.getModifiers());
            if (isState && !Objects.equals(read(field, first), read(field, image))) {
                world.fail(
                        "broker %d has %s = %s in its image at offset %d; another image there has %s"
                                .formatted(
                                        broker,
                                        field.getName(),
                                        read(field, image),
                                        image.offset(),
                                        read(field, first)),
                        null);
            }
        }
    }

    private void checkChanges(int broker, MetadataImage last, MetadataImage image) {
        Set<UUID> named = image.topicsChangedSince(last);
        Stream.concat(last.topics().stream(), image.topics().stream())
                .map(TopicInfo::id)
                .filter(id -> !named.contains(id))
                .filter(id -> !Objects.equals(last.topic(id), image.topic(id))
                        || !Objects.equals(
                                last.mirrors().topic(id), image.mirrors().topic(id)))
                .findFirst()
                .ifPresent(id -> world.fail(
                        "broker %d: topic %s changed between the images at offsets %d and %d, but is not among the changes"
                                .formatted(broker, id, last.offset(), image.offset()),
                        null));
    }

    private static Object read(Field field, MetadataImage image) {
        try {
            field.setAccessible(true);
            return field.get(image);
        } catch (IllegalAccessException e) {
            throw new LinkageError(e.getMessage(), e);
        }
    }
}
