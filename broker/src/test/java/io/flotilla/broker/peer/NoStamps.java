package io.flotilla.broker.peer;

import io.flotilla.log.counter.DirectoryStamp;
import java.util.List;
import java.util.UUID;

/** For links between brokers without log directories. */
final class NoStamps implements StampExchange {
    @Override
    public List<DirectoryStamp> stampsOf(int caller) {
        return List.of();
    }

    @Override
    public boolean check(int peer, List<DirectoryStamp> held) {
        return true;
    }

    @Override
    public List<DirectoryStamp> published() {
        return List.of();
    }

    @Override
    public List<UUID> directoryIds() {
        return List.of();
    }

    @Override
    public void remember(int caller, List<DirectoryStamp> stamps) {}
}
