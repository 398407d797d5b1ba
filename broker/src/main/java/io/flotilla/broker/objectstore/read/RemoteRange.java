package io.flotilla.broker.objectstore.read;

import io.flotilla.log.remote.Manifest;
import io.flotilla.log.remote.RemoteObject;
import java.util.List;

/**
 * The offsets that a reader wants from the store.
 *
 * @param fromOffset at or above the log start
 * @param toOffset exclusive; at most the local start
 */
public record RemoteRange(Manifest manifest, long fromOffset, long toOffset) {
    /** The objects that overlap the range, oldest first. */
    List<RemoteObject> objects() {
        List<RemoteObject> rest = manifest.from(fromOffset);
        return fromOffset >= toOffset
                ? List.of()
                : rest.subList(
                        0,
                        Math.min(
                                rest.size(),
                                rest.size() - manifest.from(toOffset - 1).size() + 1));
    }
}
