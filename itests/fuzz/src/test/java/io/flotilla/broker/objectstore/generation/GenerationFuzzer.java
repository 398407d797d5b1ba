package io.flotilla.broker.objectstore.generation;

import io.flotilla.fuzz.Fuzz;
import io.flotilla.log.remote.Generation;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.RemoteObject;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/** A backup's list of objects, joined or not, is refused, or survives writing and reading again. */
public final class GenerationFuzzer {
    private GenerationFuzzer() {}

    public static List<byte[]> seeds() {
        RemoteObject object = new RemoteObject(new Origin("cluster", new UUID(1, 2), 0), 0, 10, 1, 7, 200, 90, 5, 6);
        Generation one = Generation.EMPTY.plus(object, 1, 0, 0);
        return List.of(
                bytes(SavedGeneration.NONE),
                bytes(new SavedGeneration(1, 2, one)),
                bytes(new SavedGeneration(1, 2, one).abortingUnfinished()),
                bytes(new SavedGeneration(1, 2, one).abortingUnfinished().atCut(one)),
                bytes(new SavedGeneration(1, 2, one, true, Set.of(7L))));
    }

    public static void fuzzerTestOneInput(byte[] input) {
        SavedGeneration generation;
        try {
            generation = SavedGeneration.read(Unpooled.wrappedBuffer(input));
        } catch (IllegalArgumentException | IndexOutOfBoundsException expected) {
            return;
        }
        Fuzz.check(
                SavedGeneration.read(Unpooled.wrappedBuffer(bytes(generation))).equals(generation),
                "it changed in a round trip");
    }

    private static byte[] bytes(SavedGeneration generation) {
        ByteBuf out = Unpooled.buffer();
        generation.write(out);
        return ByteBufUtil.getBytes(out);
    }
}
