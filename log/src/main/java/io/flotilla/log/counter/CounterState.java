package io.flotilla.log.counter;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * The content of a {@link CounterFile}. Immutable.
 *
 * @param metadataOffset see {@link DirectoryCounter#metadataOffset}
 * @param lostUntil see {@link DirectoryCounter#lostUntil}
 * @param peers by node id, the newest stamp of each directory. Brokers and stamps are in the order of their last change
 */
record CounterState(
        CounterHistory history, long metadataOffset, long lostUntil, Map<Integer, List<DirectoryStamp>> peers) {
    static final CounterState EMPTY = new CounterState(CounterHistory.EMPTY, -1, -1, Map.of());

    // Beyond these limits, the broker or directory that has been silent longest is dropped.
    private static final int MAX_PEERS = 1_000;
    private static final int MAX_DIRECTORIES_PER_PEER = 128;

    List<DirectoryStamp> stampsOf(int broker) {
        return peers.getOrDefault(broker, List.of());
    }

    CounterState advance(long run, long appliedOffset) {
        // A forced recovery of the metadata lowers the offset.
        return new CounterState(
                history.advance(run), appliedOffset < 0 ? metadataOffset : appliedOffset, lostUntil, peers);
    }

    CounterState withStamps(int broker, List<DirectoryStamp> received) {
        List<DirectoryStamp> stamps = new ArrayList<>(stampsOf(broker));
        if (stamps.containsAll(received)) {
            return this;
        }
        for (DirectoryStamp stamp : received) {
            stamps.removeIf(old -> old.directory().equals(stamp.directory()));
            stamps.add(stamp);
            if (stamps.size() > MAX_DIRECTORIES_PER_PEER) {
                stamps.remove(0);
            }
        }
        Map<Integer, List<DirectoryStamp>> next = new LinkedHashMap<>(peers);
        next.remove(broker);
        next.put(broker, List.copyOf(stamps));
        if (next.size() > MAX_PEERS) {
            next.remove(next.keySet().iterator().next());
        }
        return new CounterState(history, metadataOffset, lostUntil, next);
    }

    ByteBuffer encode() {
        int stampCount = peers.values().stream().mapToInt(List::size).sum();
        int longs = 3 + 2 * history.runs().size() + 4 * stampCount;
        ByteBuffer out = ByteBuffer.allocate(longs * Long.BYTES + (2 + stampCount) * Integer.BYTES);
        out.putLong(metadataOffset).putLong(lostUntil).putLong(history.floor());
        out.putInt(history.runs().size());
        history.runs().forEach(run -> out.putLong(run.id()).putLong(run.lastCount()));
        out.putInt(stampCount);
        peers.forEach((broker, stamps) -> stamps.forEach(stamp -> out.putInt(broker)
                .putLong(stamp.directory().getMostSignificantBits())
                .putLong(stamp.directory().getLeastSignificantBits())
                .putLong(stamp.run())
                .putLong(stamp.count())));
        return out.flip();
    }

    static CounterState decode(ByteBuffer in) {
        long metadataOffset = in.getLong();
        long lostUntil = in.getLong();
        long floor = in.getLong();
        List<CounterHistory.Run> runs = new ArrayList<>();
        for (int left = in.getInt(); left > 0; left--) {
            runs.add(new CounterHistory.Run(in.getLong(), in.getLong()));
        }
        Map<Integer, List<DirectoryStamp>> peers = new LinkedHashMap<>();
        for (int left = in.getInt(); left > 0; left--) {
            peers.computeIfAbsent(in.getInt(), broker -> new ArrayList<>())
                    .add(new DirectoryStamp(new UUID(in.getLong(), in.getLong()), in.getLong(), in.getLong()));
        }
        return new CounterState(new CounterHistory(floor, runs), metadataOffset, lostUntil, peers);
    }
}
