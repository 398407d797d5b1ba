package io.flotilla.sim.faults;

import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.sim.cluster.SimCluster;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimDisk;
import io.flotilla.sim.world.SimWorld;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.NullMarked;

/**
 * Treats the log directories of stopped brokers as {@code cp -a old/* new/} does: the hidden files are missing, or left over from
 * other data. That loses nothing, so it happens to all machines, and no check makes an exception for it.
 */
@NullMarked
public final class CopiedDirectories {
    private CopiedDirectories() {}

    public static boolean strikesIn(long seed) {
        return Math.floorMod(seed, 13) >= 9;
    }

    /** Before most starts from now on, a broker gets no hidden files, or those that any sound disk had at an earlier start. */
    public static void plan(SimWorld world, SimCluster cluster, long seed) {
        // Not from the world, so that all other draws stay as they are.
        RandomGenerator random = new SplittableRandom(~seed);
        List<Map<Path, byte[]>> leftovers = new ArrayList<>();
        for (SimBroker broker : cluster.all()) {
            broker.beforeStart(() -> {
                SimDisk disk = broker.disk();
                if (disk.isSound()) {
                    leftovers.add(hiddenFiles(disk));
                }
                if (!disk.isShort() && random.nextInt(4) > 0) {
                    boolean isBare = leftovers.isEmpty() || random.nextBoolean();
                    world.note(broker.name() + " is copied " + (isBare ? "without" : "over other") + " hidden files");
                    replaceHiddenFiles(disk, isBare ? Map.of() : leftovers.get(random.nextInt(leftovers.size())));
                }
            });
        }
    }

    /** Returns the content of the hidden files in the log directories of a stopped broker. */
    public static Map<Path, byte[]> hiddenFiles(SimDisk disk) {
        Map<Path, byte[]> found = new TreeMap<>();
        disk.edit(files -> {
            for (Path file : listHidden(disk, files)) {
                found.put(file, SmallFiles.read(files, file));
            }
        });
        return found;
    }

    /** Leaves a stopped broker with these hidden files, and no others. */
    public static void replaceHiddenFiles(SimDisk disk, Map<Path, byte[]> hidden) {
        disk.edit(files -> {
            for (Path file : listHidden(disk, files)) {
                files.delete(file);
            }
            for (var file : hidden.entrySet()) {
                if (files.exists(file.getKey().getParent())) {
                    SmallFiles.write(files, file.getKey(), ByteBuffer.wrap(file.getValue()));
                }
            }
        });
    }

    private static List<Path> listHidden(SimDisk disk, MemoryFileSystem files) throws IOException {
        List<Path> hidden = new ArrayList<>();
        for (Path directory : disk.directories()) {
            if (files.exists(directory)) {
                files.list(directory).stream()
                        .filter(name -> name.startsWith("."))
                        .forEach(name -> hidden.add(directory.resolve(name)));
            }
        }
        return hidden;
    }
}
