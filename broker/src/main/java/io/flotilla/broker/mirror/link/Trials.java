package io.flotilla.broker.mirror.link;

import io.flotilla.broker.metadata.mirror.MirrorLink;
import io.flotilla.broker.metadata.mirror.MirrorLink.Trial;
import io.flotilla.broker.metadata.mirror.Mirrors;
import io.flotilla.broker.mirror.LinkReports;
import io.flotilla.wire.message.DescribeMirrorsResponse.Hazard;
import io.flotilla.wire.message.ReportReturnRequest;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/** Watches the way back of each link that has a trial, and stores its problem for the next metadata leader. On the metadata loop. */
final class Trials {
    private final LinkServices services;
    private final Map<String, ReturnWatch> watches = new ConcurrentSkipListMap<>();

    Trials(LinkServices services) {
        this.services = services;
    }

    void take(Trial trial, ReportReturnRequest report) {
        watchOf(report.link(), trial).take(report, now());
    }

    /** @param mirrors {@link Mirrors#NONE} while another broker leads */
    void poll(Mirrors mirrors) {
        watches.keySet().removeIf(name -> trialOf(mirrors, name) == null);
        for (MirrorLink link : mirrors.links().values()) {
            if (link.trial() != null) {
                storeProblem(link.name(), link.trial());
            }
        }
    }

    /** Any thread. */
    Optional<Hazard> hazard(String link) {
        Trial trial = trialOf(services.image().mirrors(), link);
        if (trial == null) {
            return Optional.empty();
        }
        ReturnWatch watch = watches.get(link);
        return Optional.ofNullable(watch == null ? trial.problem() : watch.problem(now()))
                .map(problem -> new Hazard(LinkReports.RETURN_BEHIND, link, problem, List.of()));
    }

    @SuppressWarnings("FutureReturnValueIgnored") // after a failure, the problem still differs at a later poll
    private void storeProblem(String name, Trial stored) {
        ReturnWatch watch = watchOf(name, stored);
        String problem = watch.problem(now());
        if (!Objects.equals(problem, stored.problem()) && watch.tryStore(now())) {
            services.run(controller -> controller
                    .mirrorUpdates()
                    .change(name, link -> link.trial() == null ? link : link.withTrial(new Trial(problem))));
        }
    }

    private ReturnWatch watchOf(String link, Trial trial) {
        return watches.computeIfAbsent(link, first -> new ReturnWatch(trial.problem(), now()));
    }

    private static @Nullable Trial trialOf(Mirrors mirrors, String name) {
        MirrorLink link = mirrors.link(name);
        return link == null ? null : link.trial();
    }

    private long now() {
        return services.environment().clock().nanoTime();
    }
}
