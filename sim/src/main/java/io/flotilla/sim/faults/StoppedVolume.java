package io.flotilla.sim.faults;

import io.flotilla.log.PartitionLog;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.fs.memory.FileDamage;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.log.meta.MetaProperties;
import io.flotilla.log.segment.SegmentFiles;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimWorld;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.NullMarked;

/** Damages the files of a broker that is down, in any way that no {@link HonestCrash} explains. */
@NullMarked
final class StoppedVolume {

    private static final List<FileDamage> KINDS = List.of(FileDamage.values());
    private static final int ATTEMPTS = 8;
    private static final int TAIL_BYTES = 2 << 10;

    private final SimWorld world;
    private final SimBroker broker;
    private final List<PartitionLog> logs;
    private final MemoryFileSystem older;
    private final RandomGenerator random;

    /**
     * @param logs the logs that the broker had open
     * @param older an earlier snapshot of the volume
     */
    StoppedVolume(
            SimWorld world, SimBroker broker, List<PartitionLog> logs, MemoryFileSystem older, RandomGenerator random) {
        this.world = world;
        this.broker = broker;
        this.logs = logs;
        this.older = older;
        this.random = random;
    }

    /** Damages one file that belongs to a whole log directory. The broker must start next. */
    void damageDirectory() {
        boolean isJournal = random.nextInt(3) > 0;
        damageOne(files(file -> file.getNameCount() == 2 && file.toString().endsWith(".journal") == isJournal));
    }

    /** Damages one file each in about a third of the logs, {@code topic-N}, that it may. Often that is the newest segment. */
    void damageLogs(Predicate<String> mayLose) {
        List<Path> all = files(file -> file.getNameCount() > 2);
        for (Path log : all.stream().map(Path::getParent).distinct().toList()) {
            if (mayLose.test(log.getFileName().toString()) && random.nextInt(3) == 0) {
                List<Path> own =
                        all.stream().filter(file -> file.startsWith(log)).toList();
                damageOne(random.nextBoolean() ? own : newestSegment(own));
            }
        }
    }

    /** Damages one index, which the broker can rebuild without its peers. */
    void damageIndex() {
        damageOne(files(file ->
                file.toString().endsWith(SegmentFiles.INDEX) || file.toString().endsWith(SegmentFiles.TIME_INDEX)));
    }

    private static List<Path> newestSegment(List<Path> files) {
        return files.stream()
                .filter(file -> file.toString().endsWith(SegmentFiles.LOG))
                .max(Comparator.naturalOrder())
                .stream()
                .toList();
    }

    private List<Path> files(Predicate<Path> wanted) {
        try {
            return broker.disk().copy().files(Path.of("/")).stream()
                    .filter(wanted)
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void damageOne(List<Path> candidates) {
        MemoryFileSystem intact = broker.disk().copy();
        for (int attempt = 0; attempt < ATTEMPTS && !candidates.isEmpty(); attempt++) {
            Path file = candidates.get(random.nextInt(candidates.size()));
            try {
                if (damage(intact, file)) {
                    return;
                }
            } catch (IOException e) {
                world.note("earlier damage spares " + file + ": " + e.getMessage());
            }
        }
    }

    /** Draws a damage, and returns whether the disk has it now. */
    private boolean damage(MemoryFileSystem intact, Path file) throws IOException {
        int size = SmallFiles.read(intact, file).length;
        FileDamage kind = size == 0 ? FileDamage.DELETED : KINDS.get(random.nextInt(KINDS.size()));
        int position = size == 0 ? 0 : random.nextInt(random.nextBoolean() ? 0 : Math.max(0, size - TAIL_BYTES), size);
        boolean isOlder = older.exists(file) && random.nextInt(6) == 0;
        MemoryFileSystem damaged = intact.copy();
        if (isOlder) {
            SmallFiles.replace(damaged, file, ByteBuffer.wrap(SmallFiles.read(older, file)));
        } else {
            kind.apply(damaged, file, position, random);
        }
        boolean isUnreadable = !isOlder && kind == FileDamage.UNREADABLE_SECTOR;
        Path directory = Path.of("/").resolve(file.getName(0));
        if (!isUnreadable && new HonestCrash(intact, damaged, directory, file).explains(isOlder, logs)) {
            return false;
        }
        world.note(broker.name() + " has damage in " + file + ": "
                + (isOlder ? "an older version" : kind + " at byte " + position + " of " + size));
        broker.disk().restoreDamaged(damaged, isUnreadable);
        if (file.getNameCount() == 2
                && (isUnreadable || file.endsWith(MetaProperties.FILE) || file.endsWith("registered"))) {
            broker.disk().callOperator(disk -> putBack(file, intact, damaged, disk));
        }
        return true;
    }

    /** Restores a file, unless the broker has rewritten it. */
    private void putBack(Path file, MemoryFileSystem intact, MemoryFileSystem damaged, MemoryFileSystem disk) {
        if (content(disk, file).equals(content(damaged, file))) {
            world.note("the operator restores " + file + " of " + broker.name());
            try {
                SmallFiles.replace(disk, file, content(intact, file).orElseThrow());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private static Optional<ByteBuffer> content(MemoryFileSystem disk, Path file) {
        try {
            return Optional.of(ByteBuffer.wrap(SmallFiles.read(disk, file)));
        } catch (IOException missingOrUnreadable) {
            return Optional.empty();
        }
    }
}
