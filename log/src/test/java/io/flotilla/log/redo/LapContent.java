package io.flotilla.log.redo;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** All that a visitor sees of a small journal file. */
public final class LapContent {
    private final List<RedoLap.Entry> entries = new ArrayList<>();
    private final Map<RedoLap.Entry, ByteBuffer> data = new HashMap<>();
    private final RedoLap lap;
    private int reliableFrom;

    public LapContent(byte[] file, UUID directory) {
        lap = RedoLap.read(file, directory, new RedoLap.Visitor() {
            @Override
            public void entry(RedoLap.Entry entry, ByteBuffer bytes) {
                entries.add(entry);
                data.put(entry, ByteBuffer.allocate(entry.length()).put(bytes).flip());
            }

            @Override
            public void corruption() {
                reliableFrom = entries.size();
            }
        });
    }

    public RedoLap lap() {
        return lap;
    }

    public List<RedoLap.Entry> entries() {
        return entries;
    }

    List<RedoLap.Entry> reliableEntries() {
        return entries.subList(reliableFrom, entries.size());
    }

    ByteBuffer bytes(RedoLap.Entry entry) {
        return data.get(entry);
    }
}
