package io.flotilla.broker.mirror.link;

import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.mirror.MirrorStage;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.wire.message.DescribeMirrorsResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Marks an opening mirror as promoted once all its partitions take writes. It needs neither the source nor the link. */
final class Openings {
    private final LinkServices services;
    private boolean running;

    /** By link, what its opening mirrors wait for. */
    private volatile Map<String, List<DescribeMirrorsResponse.Notice>> waiting = Map.of();

    Openings(LinkServices services) {
        this.services = services;
    }

    /** Any thread. */
    List<DescribeMirrorsResponse.Notice> notices(String link) {
        return waiting.getOrDefault(link, List.of());
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the next poll retries
    void poll(MetadataImage image) {
        if (running) {
            return;
        }
        List<MirrorTopic> opening = image.mirrors().topics().values().stream()
                .filter(mirror -> mirror.stage() == MirrorStage.OPENING)
                .toList();
        if (opening.isEmpty()) {
            waiting = Map.of();
            return;
        }
        running = true;
        MirrorPartitions.local(services, null)
                .thenApply(local -> open(image, opening, local))
                .thenCompose(open ->
                        services.run(controller -> controller.mirrorUpdates().advance(open)))
                .whenComplete((moved, failure) -> running = false);
    }

    private List<MirrorTopic> open(MetadataImage image, List<MirrorTopic> opening, MirrorPartitions local) {
        List<MirrorTopic> open = new ArrayList<>();
        Map<String, Notices> notices = new HashMap<>();
        for (MirrorTopic mirror : opening) {
            OptionalInt closed = IntStream.range(0, mirror.partitions())
                    .filter(partition -> {
                        DescribeMirrorsResponse.Partition report = local.partition(mirror.topicId(), partition);
                        return report == null || report.state() != MirrorPartitions.PROMOTED;
                    })
                    .findFirst();
            if (closed.isEmpty()) {
                open.add(mirror);
            } else {
                notices.computeIfAbsent(mirror.link(), first -> new Notices())
                        .add(
                                Notices.Kind.PROMOTION,
                                image.topic(mirror.topicId()).name(),
                                "waits for the leader of partition " + closed.getAsInt() + " to open it");
            }
        }
        waiting = notices.entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, entry -> entry.getValue().toList()));
        return open;
    }
}
