package io.flotilla.broker.mirror.link;

import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.metadata.mirror.MirrorLink;
import io.flotilla.broker.mirror.rules.GroupTopics;
import io.flotilla.broker.mirror.source.SourceCluster;
import io.flotilla.broker.model.Counts;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** What the dry run of a promotion does at the source: it finds the groups that are still active, and brings the link's hazards up to date. */
final class PromotionPreview {
    /** A promotion can be armed while the source is away. */
    private static final long TIMEOUT_MS = 8_000;

    private static final int MAX_GROUPS = 100;
    private static final String UNKNOWN = "Cannot tell which groups are active at the source: ";

    private PromotionPreview() {}

    /** Returns the warnings for a promotion of these topics. Never fails. */
    @SuppressWarnings("FutureReturnValueIgnored") // the deadline completes the result at the latest
    static CompletableFuture<List<String>> run(
            LinkServices services, Links links, MirrorLink link, Set<String> topics) {
        SourceCluster source = services.source(link.name(), link.sourceClusterId());
        // All groups: one that the link does not copy gets no new records either.
        CompletableFuture<List<String>> active = SourceView.read(source)
                .thenCompose(view -> SourceGroups.read(services, link.name(), ".*", view)
                        .thenCompose(groups -> SourceShareGroups.read(services, link.name(), ".*", groups.shareGroups)
                                .thenApply(queues -> warnings(groups, needs(groups, queues, view), topics))))
                .exceptionally(failure -> List.of(UNKNOWN + Notices.explain(failure)));
        CompletableFuture<List<String>> result = new CompletableFuture<>();
        EventLoop.Timer deadline = services.loop()
                .schedule(
                        () -> result.complete(
                                active.getNow(List.of(UNKNOWN + "it did not answer within " + TIMEOUT_MS + " ms"))),
                        TIMEOUT_MS);
        links.refresh(link).thenCompose(nothing -> active).thenAccept(result::complete);
        return result.whenComplete((warnings, failure) -> {
            deadline.cancel();
            source.close();
        });
    }

    /** Returns the topics that each group needs. */
    private static SortedMap<String, Collection<String>> needs(
            SourceGroups groups, SourceShareGroups queues, SourceView view) {
        SortedMap<String, Collection<String>> needs = new TreeMap<>();
        GroupTopics topics = groups.topics(view);
        groups.commits.keySet().forEach(id -> needs.put(id, topics.neededBy(id)));
        queues.positions.forEach((id, read) -> needs.put(id, read.keySet()));
        return needs;
    }

    private static List<String> warnings(
            SourceGroups groups, SortedMap<String, Collection<String>> needs, Set<String> promoted) {
        List<String> warnings = new ArrayList<>();
        needs.forEach((id, needed) -> {
            List<String> topics = needed.stream().filter(promoted::contains).toList();
            if (groups.isActive(id) && !topics.isEmpty()) {
                warnings.add(
                        "The group " + id + " is still active at the source, and needs " + GroupTopics.some(topics)
                                + "; stop all its members before you promote. A stopped member may count until its session times out");
            }
        });
        if (warnings.size() > MAX_GROUPS) {
            int more = warnings.size() - MAX_GROUPS;
            warnings.subList(MAX_GROUPS, warnings.size()).clear();
            warnings.add(Counts.of(more, "more group") + " still active at the source");
        }
        Optional.ofNullable(groups.failures.get("*")).ifPresent(why -> warnings.add(UNKNOWN + why.getMessage()));
        return warnings;
    }
}
