package io.flotilla.log.inspect;

import io.flotilla.log.meta.Ids;
import io.flotilla.log.mirror.MirrorHistory;
import io.flotilla.log.mirror.MirrorMark;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** What a dump prints of mirroring: the state in a snapshot, and the Raft entries that change it. */
@NullMarked
final class MirrorFacts {
    private MirrorFacts() {}

    static Fact add(Fact fact, MirrorMark mark) {
        switch (mark.end()) {
            case MirrorMark.Stopped stopped ->
                fact.with("phase", "stopped").with("cause", stopped.cause()).with("problem", stopped.problem());
            case MirrorMark.Opening opening -> fact.with("phase", "opening").with("promotedAt", opening.offset());
            case MirrorMark.Promoted promoted -> fact.with("phase", "promoted").with("promotedAt", promoted.offset());
            case null -> fact.with("phase", "copying");
        }
        MirrorMark.Progress progress = mark.progress();
        return fact.with("generation", mark.generation())
                .with("sourceClusterId", mark.sourceClusterId())
                .with("sourceTopicId", Ids.format(mark.sourceTopicId()))
                .with("startOffset", progress.startOffset())
                .with("resumeOffset", progress.resumeOffset())
                .with("skippedOffsets", progress.skippedOffsets())
                .with("sourceEpoch", progress.epoch())
                .with("sourceEpochOffset", progress.epochOffset())
                .withTime("complete", progress.completeMs())
                .with("clearsProducers", mark.clearsProducers() ? true : null);
    }

    static void describe(MirrorHistory history, Consumer<Fact> out) {
        MirrorMark mark = history.latest();
        if (mark != null) {
            out.accept(add(new Fact("mirror"), mark));
        }
    }
}
