package io.flotilla.broker.mirror.link;

import io.flotilla.broker.config.properties.MirrorLinkProperties;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.env.PeriodicTask;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.mirror.MirrorLink;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.broker.metadata.mirror.Mirrors;
import io.flotilla.broker.mirror.LinkReports;
import io.flotilla.wire.format.FormatGate;
import io.flotilla.wire.message.DescribeMirrorsResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs all links while this broker leads the metadata. Idle in a cluster that has never had one. */
public final class Links implements LinkReports {
    static final long POLL_MS = 200;

    private final LinkServices services;
    private final BooleanSupplier leading;
    private final Openings openings;
    private final Trials trials;
    private final PeriodicTask polling;
    private final Map<String, LinkSync> syncs = new ConcurrentSkipListMap<>();

    /** A link's name, once for each {@link #runAlone} that is under way. */
    private final List<String> suspended = new ArrayList<>();

    private boolean started;
    private long rounds;

    /** @param leading whether this broker leads the metadata; any thread */
    public Links(LinkServices services, BooleanSupplier leading) {
        this.services = services;
        this.leading = leading;
        this.openings = new Openings(services);
        this.trials = new Trials(services);
        this.polling = PeriodicTask.every(
                services.loop(),
                Math.min(POLL_MS, services.config().get(MirrorLinkProperties.SYNC_INTERVAL_MS)),
                this::poll);
    }

    /** On the metadata loop. */
    public void metadataChanged(MetadataImage image) {
        if (!started && !image.mirrors().equals(Mirrors.NONE)) {
            started = true;
            polling.start(0);
        }
    }

    @Override
    public @Nullable Report report(String link) {
        if (!leading.getAsBoolean()) {
            return null;
        }
        LinkSync sync = syncs.get(link);
        Report last = sync == null ? LinkSync.UNKNOWN : sync.status();
        List<DescribeMirrorsResponse.Hazard> refusals =
                sync == null ? List.of() : sync.closing().refusals();
        List<DescribeMirrorsResponse.Hazard> noCut =
                sync == null ? List.of() : sync.cuts().hazards();
        return new Report(
                last.problem(),
                last.lastSyncMs(),
                last.copiedGroups(),
                Stream.concat(openings.notices(link).stream(), last.notices().stream())
                        .toList(),
                Stream.of(trials.hazard(link).stream().toList(), refusals, noCut, last.hazards())
                        .flatMap(List::stream)
                        .toList());
    }

    @Override
    public CompletableFuture<List<DescribeMirrorsResponse.Group>> rewinds(String link) {
        MetadataImage image = services.image();
        List<MirrorTopic> copying = image.mirrors().copyingOf(link);
        Map<UUID, String> mirrors = copying.stream()
                .map(MirrorTopic::topicId)
                .collect(Collectors.toMap(id -> id, id -> image.topic(id).name()));
        if (mirrors.isEmpty() || !Failover.copiesSafeOffsets(image, link)) {
            return CompletableFuture.completedFuture(List.of());
        }
        var groups = services.groups()
                .readAll(machine -> Outcome.read(machine.failoverRewinds().describe(mirrors.keySet())))
                .thenApply(all -> new CutOffsets(image, copying)
                        .applyTo(all.stream().flatMap(List::stream).toList()))
                .exceptionally(failure -> List.of());
        var queues = services.queues()
                .readAll(machine -> Outcome.read(machine.describeRewinds(mirrors)))
                .exceptionally(failure -> List.of());
        return groups.thenCombine(
                queues,
                (some, more) -> Stream.concat(some.stream(), more.stream().flatMap(List::stream))
                        .toList());
    }

    /** Runs a task with the number of a new round, and starts no later round of the link until the task ends. Any thread. */
    <R> CompletableFuture<R> runAlone(String link, Function<Long, CompletableFuture<R>> task) {
        return CompletableFuture.runAsync(() -> suspended.add(link), services.loop())
                .thenCompose(nothing -> nextRound())
                .thenCompose(task)
                .whenCompleteAsync((result, failure) -> suspended.remove(link), services.loop());
    }

    Trials trials() {
        return trials;
    }

    /** See {@link LinkSync#refresh}. On the metadata loop. */
    CompletableFuture<Void> refresh(MirrorLink link) {
        return syncOf(link).refresh();
    }

    /** Whether a failover of the selected mirrors must close them at the source later. On the metadata loop. */
    CompletableFuture<Boolean> isSourceLost(String name, Predicate<String> selected) {
        MetadataImage image = services.image();
        MirrorLink link = image.mirrors().link(name);
        return link == null || !image.features().allows(FormatGate.CLOSED_TOPICS)
                ? CompletableFuture.completedFuture(false)
                : syncOf(link)
                        .closing()
                        .isSourceLost(topic -> selected.test(topic) && TopicSync.isOwn(image, name, topic));
    }

    private LinkSync syncOf(MirrorLink link) {
        return syncs.computeIfAbsent(link.name(), first -> new LinkSync(services, link));
    }

    /** On the metadata loop. */
    public void stop() {
        polling.stop();
        retain(Mirrors.NONE);
    }

    private void poll() {
        if (!leading.getAsBoolean()) {
            retain(Mirrors.NONE);
            trials.poll(Mirrors.NONE);
            return;
        }
        MetadataImage image = services.image();
        retain(image.mirrors());
        image.mirrors().links().values().stream()
                .filter(link -> !suspended.contains(link.name()))
                .forEach(link -> syncOf(link).poll(image, link, this::nextRound));
        openings.poll(image);
        trials.poll(image.mirrors());
    }

    /** A term has one leader, and a broker that restarts leads in a later term. */
    private CompletableFuture<Long> nextRound() {
        return services.run(controller -> Outcome.read(controller.term()))
                .thenApply(term -> ((long) term << Integer.SIZE) + ++rounds);
    }

    /** Returns the metadata term in which a round began. */
    static int termOf(long round) {
        return (int) (round >> Integer.SIZE);
    }

    private void retain(Mirrors wanted) {
        syncs.forEach((name, sync) -> {
            if (!sync.serves(wanted.link(name))) {
                syncs.remove(name);
                sync.close();
            }
        });
    }
}
