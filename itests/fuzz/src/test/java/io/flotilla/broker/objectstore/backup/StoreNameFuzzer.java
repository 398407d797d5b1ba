package io.flotilla.broker.objectstore.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.fuzz.Fuzz;
import io.flotilla.log.remote.ObjectName;
import io.flotilla.log.remote.ObjectStore.Listed;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.log.remote.store.StoreUrl;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** A store's URL and the names of its objects are refused, or survive a round trip. No key is both live and superseded. */
public final class StoreNameFuzzer {
    private StoreNameFuzzer() {}

    public static List<byte[]> seeds() {
        Revision revision = new Revision(1, 2, 1_700_000_000_000L);
        RemoteObject object = new RemoteObject(new Origin("cluster", new UUID(1, 2), 0), 0, 10, 1, 7, 200, 90, 5, 6);
        return Stream.of(
                        "azure://account/container/a/b",
                        "s3://bucket/a/",
                        "file:///store",
                        "manifests/0/" + revision,
                        "manifests/0/" + Superseded.name(revision.startedMs(), revision),
                        object.name().toString())
                .map(text -> text.getBytes(UTF_8))
                .toList();
    }

    public static void fuzzerTestOneInput(byte[] input) {
        String text = new String(input, UTF_8);
        boolean isSuperseded = Superseded.timeOf(new Listed(text, 0)) != Superseded.NONE;
        Revision.ofKey(text).ifPresent(revision -> {
            Fuzz.check(!isSuperseded, "a superseded revision passes for a live one");
            Fuzz.check(
                    Revision.ofKey(revision.toString()).equals(Optional.of(revision)),
                    "the revision changed in a round trip");
        });
        ObjectName.parse(text)
                .ifPresent(name -> Fuzz.check(
                        ObjectName.parse(name.toString()).equals(Optional.of(name)),
                        "the name changed in a round trip"));
        checkUrl(text);
    }

    private static void checkUrl(String text) {
        StoreUrl url;
        try {
            url = StoreUrl.parse(text);
        } catch (IllegalArgumentException refused) {
            return;
        }
        Fuzz.check(StoreUrl.parse(url.toString()).equals(url), "the URL changed in a round trip");
    }
}
