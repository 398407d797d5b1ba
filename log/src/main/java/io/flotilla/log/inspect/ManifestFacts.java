package io.flotilla.log.inspect;

import io.flotilla.log.remote.EpochStart;
import io.flotilla.log.remote.Manifest;
import io.flotilla.log.remote.ManifestChange;
import io.flotilla.log.remote.RemoteObject;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** What a dump prints of tiered storage: the manifest in a snapshot, and the Raft entries that change it. */
@NullMarked
final class ManifestFacts {
    private ManifestFacts() {}

    static void add(Fact fact, ManifestChange change) {
        if (change instanceof ManifestChange.Uploaded uploaded) {
            add(fact.with("change", "uploaded"), uploaded.object());
        } else if (change instanceof ManifestChange.Merged merged) {
            add(fact.with("change", "merged"), merged.object());
        } else if (change instanceof ManifestChange.LocalStart start) {
            fact.with("change", "local-start").with("offset", start.offset());
        } else if (change instanceof ManifestChange.Deleted deleted) {
            fact.with("change", "deleted").with("offset", deleted.offset());
        } else if (change instanceof ManifestChange.Cleared cleared) {
            fact.with("change", "cleared").with("logStartOffset", cleared.logStartOffset());
        }
    }

    private static Fact add(Fact fact, RemoteObject object) {
        return fact.with("baseOffset", object.baseOffset())
                .with("endOffset", object.endOffset())
                .with("objectBytes", object.size())
                .withTime("maxTimestamp", object.maxTimestamp())
                .with("object", object.key());
    }

    static void describe(Manifest manifest, Consumer<Fact> out) {
        if (!manifest.isUsed()) {
            return;
        }
        out.accept(new Fact("manifest")
                .with("index", manifest.index())
                .with("endOffset", manifest.endOffset())
                .with("localStartOffset", manifest.localStartOffset()));
        for (RemoteObject object : manifest.objects()) {
            out.accept(add(new Fact("remote-object"), object));
        }
        for (EpochStart start : manifest.epochs()) {
            out.accept(new Fact("remote-epoch").with("epoch", start.epoch()).with("offset", start.offset()));
        }
    }
}
