package io.flotilla.sim.oracles;

import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.sim.world.SimWorld;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/** Checks that all metadata images at one offset are equal, whether a broker replayed the whole log or loaded a snapshot. */
@NullMarked
final class ImageCheck {
    private final SimWorld world;
    private final Map<Long, MetadataImage> firstByOffset = new HashMap<>();
    private final Map<Integer, MetadataImage> lastByBroker = new HashMap<>();

    ImageCheck(SimWorld world) {
        this.world = world;
    }

    /** Takes the image that a broker has now. */
    @SuppressWarnings("ReferenceEquality") // Only skips an image that was checked.
    void check(int broker, MetadataImage image) {
        if (lastByBroker.get(broker) == image) {
            return;
        }
        lastByBroker.put(broker, image);
        MetadataImage first = firstByOffset.computeIfAbsent(image.offset(), offset -> image);
        // By reflection, so that a new field is compared too.
        for (Field field : MetadataImage.class.getDeclaredFields()) {
            if (!Modifier.isStatic(field.getModifiers()) && !Objects.equals(read(field, first), read(field, image))) {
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

    private static Object read(Field field, MetadataImage image) {
        try {
            field.setAccessible(true);
            return field.get(image);
        } catch (IllegalAccessException e) {
            throw new LinkageError(e.getMessage(), e);
        }
    }
}
