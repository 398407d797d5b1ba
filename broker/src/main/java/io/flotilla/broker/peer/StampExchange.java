package io.flotilla.broker.peer;

import io.flotilla.log.counter.DirectoryStamp;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/**
 * The part of the handshake that detects rolled-back log directories. The called broker answers with the stamps that it holds for the
 * caller. The caller checks them before it sends any frame, and only then sends its newer stamps. Called on any loop; must not block.
 */
@NullMarked
public interface StampExchange {
    /** On the called broker: what it holds for the caller's directories. */
    List<DirectoryStamp> stampsOf(int caller);

    /** On the caller: checks what a peer holds. If this returns false, the link closes and is dialed again. */
    boolean check(int peer, List<DirectoryStamp> held);

    /** On the caller: the newest stamps of its own directories. */
    List<DirectoryStamp> published();

    /** On the caller: the ids of its working directories, also before they have stamps. */
    List<UUID> directoryIds();

    /** On the called broker: takes the caller's newest stamps. */
    void remember(int caller, List<DirectoryStamp> stamps);
}
