package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.LogModel.Entry;
import io.flotilla.log.dir.LogDirectory;
import io.flotilla.log.dir.LogMove;
import io.flotilla.log.dir.OpenResult;
import io.flotilla.log.fs.ShortageException;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.log.fs.memory.MemoryFileSystem.Faults;
import io.flotilla.log.meta.HardState;
import io.flotilla.log.meta.MetaProperties;
import io.flotilla.log.model.LogConfig;
import io.flotilla.log.model.LogFailedException;
import io.flotilla.log.model.LogFailure;
import io.flotilla.log.model.LogId;
import io.flotilla.log.model.LogListener;
import io.flotilla.log.model.Losses;
import io.flotilla.log.model.ReadResult;
import io.flotilla.wire.record.Compression;
import io.flotilla.wire.record.RecordBatch;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * Does to the log directories of a broker all that is done to them: their logs are written to at the same time, closed and opened,
 * deleted and made again, set aside, and moved from one to the other, until the process ends or the power goes, also in the middle of
 * each. Everything follows from the seed.
 */
final class DirectoriesWorkload {
    private static final int LOGS = 5;
    private static final byte[] MEMBERS = {42};

    final Random random;
    private final MemoryFileSystem disk = new MemoryFileSystem();
    private final Tasks tasks = new Tasks();
    private final LogDirectory[] directories = new LogDirectory[2];
    private final List<Member> members = new ArrayList<>();
    private final LogConfig config;
    private final long redoBytes;

    private long now = 1_000_000;
    private int term;
    private boolean isShort;

    DirectoriesWorkload(long seed) throws IOException {
        random = Seeds.random(seed);
        LogFixture drawn = new LogFixture();
        drawn.drawSettings(random);
        LogConfig any = drawn.config;
        config = LogFixture.SMALL.toBuilder()
                .segmentBytes(any.segmentBytes())
                .segmentMs(any.segmentMs())
                .indexIntervalBytes(any.indexIntervalBytes())
                .cacheBytes(any.cacheBytes())
                .build();
        redoBytes = drawn.redoBytes;

        for (int i = 0; i < LOGS; i++) {
            members.add(new Member(new LogId("topic", new UUID(7, 8), i)));
        }
        openDirectories();
    }

    private void openDirectories() throws IOException {
        for (int i = 0; i < directories.length; i++) {
            directories[i] = LogDirectory.open(
                    disk,
                    Path.of("/data" + i),
                    new MetaProperties("cluster", 1, new UUID(1, i)),
                    tasks.background,
                    tasks.background,
                    UnpooledByteBufAllocator.DEFAULT,
                    () -> 0,
                    i == 0 ? LogRules.SWITCHING : LogRules.LOG);
            directories[i].setRedoBytes(redoBytes);
            if (random.nextBoolean()) {
                // Any other work may overlap with a stop.
                directories[i].prepareToClose();
            }
        }
    }

    private <T> T await(CompletableFuture<T> future) throws IOException {
        tasks.runAll();
        if (isShort && !future.isDone()) {
            endShortage();
            tasks.runAll();
        }
        assertThat(future).isCompleted();
        return future.join();
    }

    /** From now on there is too little room, or there are too few files that can be opened. */
    private void beginShortage() {
        isShort = true;
        if (random.nextBoolean()) {
            disk.setFaults(Faults.openingAtMost(random.nextInt(8)));
        } else {
            disk.setCapacity(Long.MAX_VALUE - disk.freeSpace(Path.of("/")) + random.nextInt(3000));
        }
    }

    private void endShortage() throws IOException {
        isShort = false;
        disk.setFaults(Faults.none());
        disk.setCapacity(Long.MAX_VALUE);
        for (LogDirectory directory : directories) {
            directory.upkeep(0);
        }
    }

    /** Something that may meet with a shortage, and is done again then. */
    private interface Work<T> {
        T run() throws IOException;
    }

    private <T> T insist(Work<T> work) throws IOException {
        try {
            return work.run();
        } catch (ShortageException e) {
            assertThat(isShort).isTrue();
            endShortage();
            return work.run();
        }
    }

    /** Some operations on all logs; ends early if the power goes. */
    void work(int steps) throws IOException {
        for (int i = 0; i < steps; i++) {
            if (!isShort && random.nextInt(60) == 0) {
                beginShortage();
            } else if (isShort && random.nextInt(10) == 0) {
                endShortage();
            }
            members.get(random.nextInt(LOGS)).step();
            if (random.nextInt(10) == 0) {
                directories[random.nextInt(2)].markCommitted();
            }
            for (int j = random.nextInt(6); j > 0; j--) {
                tasks.runOne(random);
            }
        }
        endShortage();
    }

    /**
     * A disk fails while something is done to the files of a log.
     *
     * @param once whether it works again after that; else it is as if the power had gone
     */
    void workUntilADiskFails(boolean once) throws IOException {
        int[] left = {random.nextInt(60)};
        disk.setFaults((operation, path) -> {
            if (operation.isChange() && (once ? left[0]-- == 0 : left[0]-- <= 0)) {
                throw new IOException("bad sector");
            }
        });
        for (int i = 0; i < 1000 && left[0] >= 0; i++) {
            Member member = members.get(random.nextInt(LOGS));
            member.busy = true;
            try {
                member.step();
                tasks.runAll();
            } catch (IOException | LogFailedException | AssertionError e) {
                if (left[0] >= 0) {
                    throw e;
                }
                break;
            }
            member.busy = left[0] < 0;
        }
    }

    void crash(boolean powerLost) throws IOException {
        for (LogDirectory directory : directories) {
            directory.abandon();
        }
        tasks.clear();
        disk.setFaults(Faults.none());
        disk.killProcess();
        if (powerLost) {
            disk.powerLoss(random);
        }
        openDirectories();
        for (Member member : members) {
            member.recover();
        }
    }

    void closeAndReopen() throws IOException {
        for (Member member : members) {
            member.close();
        }
        for (LogDirectory directory : directories) {
            await(directory.close());
        }
        openDirectories();
        for (Member member : members) {
            member.recover();
        }
    }

    /** One log, or none if it is not here. */
    private final class Member {
        private final LogId id;
        private LogDirectory home;
        private int homeNumber;
        private PartitionLog log;
        private LogModel model = new LogModel();
        private final List<LogModel> versions = new ArrayList<>();
        private long committed;
        private long stable;
        private boolean cut = true;
        private HardState saved = HardState.NONE;
        private final List<HardState> asked = new ArrayList<>();
        /** How often it has gone. */
        private int lives;
        /** What is done to its files now may have come to its end or not. */
        private boolean busy;
        /** Whether it is not sure if it is here. */
        private boolean unsure;
        /** It was made again where another one had been, which may not be forgotten there. */
        private boolean madeAgain;

        Member(LogId id) {
            this.id = id;
        }

        private void step() throws IOException {
            if (home == null) {
                create();
            } else if (log == null) {
                switch (random.nextInt(6)) {
                    case 0 -> delete();
                    case 1 -> setAside();
                    default -> open();
                }
            } else {
                change();
            }
        }

        private void change() throws IOException {
            switch (random.nextInt(24)) {
                case 0 -> close();
                case 1 -> {
                    await(log.discard());
                    log = null;
                    delete();
                }
                case 2 -> move();
                case 3, 4, 5 -> save();
                case 6 -> truncate();
                case 7, 8, 9, 10 -> commit();
                case 11, 12 -> {
                    now += random.nextInt(700);
                    log.tick(now);
                }
                case 13 -> log.retention().advanceLogStart(log.offsetAfter(committed));
                default -> append();
            }
        }

        private void create() throws IOException {
            homeNumber = random.nextInt(2);
            unsure = true;
            home = directories[homeNumber];
            model = new LogModel();
            versions.clear();
            committed = 0;
            stable = 0;
            open();
            unsure = false;
        }

        private void open() throws IOException {
            // A log that exists must find its own configuration.
            byte[] offered = home.logs().contains(id) ? new byte[0] : MEMBERS;
            OpenResult result = insist(() -> home.logs().openUnsynced(id, offered, config, now, Losses.FETCHED));
            assertThat(result).isInstanceOf(OpenResult.Opened.class);
            OpenResult.Opened opened = (OpenResult.Opened) result;
            if (opened.report().created()) {
                await(home.logs().syncNames(tasks.loop));
                assertThat(home.failure()).isNull();
            }
            log = opened.log();
            assertThat(log.configurations().get(0).bytes()).isNotEmpty();
            cut = true;
            log.start(tasks.loop, new LogListener() {
                @Override
                public void durable(long lastIndex) {
                    stable = Math.max(stable, lastIndex);
                }

                @Override
                public void failed(LogFailure cause) {}
            });
        }

        private void close() throws IOException {
            if (log != null) {
                await(log.close());
                log = null;
            }
        }

        private void delete() throws IOException {
            unsure = true;
            insist(() -> {
                home.logs().delete(id);
                return null;
            });
            gone();
        }

        private void gone() {
            lives++;
            unsure = false;
            home = null;
            madeAgain = true;
            saved = HardState.NONE;
            asked.clear();
        }

        private void setAside() throws IOException {
            unsure = true;
            insist(() -> home.logs().setAside(id, "so it is wanted"));
            gone();
        }

        private void save() {
            HardState state = new HardState(++term, random.nextInt(3));
            int life = lives;
            asked.add(state);
            home.journal().save(id.group(), state, tasks.loop).thenRun(() -> {
                if (life == lives) {
                    saved = state;
                    asked.subList(0, asked.indexOf(state) + 1).clear();
                }
            });
        }

        private void move() throws IOException {
            LogDirectory to = directories[1 - homeNumber];
            LogMove move = new LogMove(id, home, to);
            boolean copied = copy(move) && random.nextInt(4) > 0;
            if (copied) {
                await(move.adopt(tasks.loop));
                insist(() -> {
                    move.commit();
                    return null;
                });
                home = to;
                homeNumber = 1 - homeNumber;
            } else {
                insist(() -> {
                    move.cancel();
                    return null;
                });
            }
            open();
        }

        /** Copies the log while it is written to, and closes it. Returns false if there was a shortage. */
        private boolean copy(LogMove move) throws IOException {
            try {
                move.begin();
                SettledParts parts = new SettledParts(log);
                for (int i = random.nextInt(4); i > 0; i--) {
                    move.copy(parts.look());
                    append();
                    commit();
                    tasks.runAll();
                }
                await(log.close());
                log = null;
                move.finish(parts.all());
                return true;
            } catch (ShortageException e) {
                endShortage();
                close();
                return false;
            }
        }

        private void append() {
            if (cut) {
                append(Batches.leaderChange(1, ++term));
                cut = false;
            }
            append(Batches.records(Compression.NONE, random.nextInt(1 + random.nextInt(3000)), random.nextInt(1000)));
        }

        private void append(ByteBuf batch) {
            RecordBatch view = new RecordBatch().wrap(batch, batch.readerIndex());
            view.setBaseOffset(model.endOffset());
            view.setPartitionLeaderEpoch(view.isRaftEntry() ? term : model.lastTerm());
            model.append(LogModel.parse(batch, model.lastIndex() + 1));
            assertThat(log.append(batch, model.lastTerm(), now)).isEqualTo(model.lastIndex());
        }

        private void commit() {
            List<Entry> uncommitted = model.between(committed + 1, model.lastIndex());
            if (!uncommitted.isEmpty()) {
                committed = uncommitted.get(random.nextInt(uncommitted.size())).lastIndex();
                log.committed(committed);
            }
        }

        private void truncate() {
            List<Entry> uncommitted = model.between(committed + 1, model.lastIndex());
            if (!uncommitted.isEmpty()) {
                long index = uncommitted.get(random.nextInt(uncommitted.size())).firstIndex();
                versions.add(model.copy());
                model.truncateFrom(index);
                stable = Math.min(stable, index - 1);
                log.truncateFrom(index);
                cut = true;
            }
        }

        // ---- after a stop

        private void recover() throws IOException {
            log = null;
            List<Integer> found = new ArrayList<>();
            for (int i = 0; i < 2; i++) {
                if (directories[i].logs().contains(id) && !isMereCopy(i)) {
                    found.add(i);
                }
            }
            if (home == null || unsure && found.isEmpty()) {
                assertThat(found).isEmpty();
                if (unsure) {
                    gone();
                }
                busy = false;
                return;
            }
            assertThat(found).as("where %s is", id.partition()).hasSize(1);
            homeNumber = found.get(0);
            home = directories[homeNumber];
            if (directories[1 - homeNumber].logs().contains(id)) {
                directories[1 - homeNumber].logs().delete(id);
            }
            checkState();
            open();
            check();
            unsure = false;
            busy = false;
        }

        private boolean isMereCopy(int number) throws IOException {
            UUID from = LogMove.movedFrom(directories[number], id);
            LogDirectory other = directories[1 - number];
            return other.logs().contains(id) && other.identity().directoryId().equals(from);
        }

        private void checkState() {
            HardState state = home.journal().load(id.group());
            if (!madeAgain && !busy) {
                assertThat(state).isIn(allowed());
            }
            assertThat(state.term()).isGreaterThanOrEqualTo(unsure ? 0 : saved.term());
            saved = state;
            asked.clear();
        }

        private List<HardState> allowed() {
            List<HardState> allowed = new ArrayList<>(asked);
            allowed.add(saved);
            return allowed;
        }

        private void check() throws IOException {
            tasks.runAll();
            assertThat(log.flags().isForgetful()).isIn(false, madeAgain);
            assertThat(log.lastIndex()).isGreaterThanOrEqualTo(unsure ? 0 : stable);
            List<Entry> entries = new ArrayList<>();
            for (long next = log.firstIndex(); next <= log.lastIndex(); ) {
                ReadResult result = await(log.readEntries(next, log.lastIndex(), 1 << 20));
                assertThat(result).isInstanceOf(ReadResult.Batches.class);
                ReadResult.Batches batches = (ReadResult.Batches) result;
                entries.addAll(LogModel.parse(batches.bytes(), batches.firstIndex()));
                next = batches.lastIndex() + 1;
                batches.bytes().release();
            }
            versions.add(model.copy());
            versions.forEach(version -> version.truncateFrom(log.lastIndex() + 1));
            List<Entry> durable = model.between(log.firstIndex(), stable);
            assertThat(entries.subList(0, durable.size())).isEqualTo(durable);
            model = versions.stream()
                    .filter(version -> version.lastIndex() == log.lastIndex() && version.lastTerm() == log.lastTerm())
                    .filter(version -> version.contains(entries))
                    .findFirst()
                    .orElseThrow(() -> new AssertionError("The log is nothing that was ever written: " + entries));
            versions.clear();
            stable = model.lastIndex();
            committed = log.committedIndex();
        }
    }
}
