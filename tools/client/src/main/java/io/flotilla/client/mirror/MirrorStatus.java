package io.flotilla.client.mirror;

import io.flotilla.client.ClientException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What the brokers know of mirroring.
 *
 * @param links by name
 * @param missingBrokers the ids of those that were asked in vain
 */
public record MirrorStatus(List<MirrorLink> links, List<Integer> missingBrokers) {
    public Optional<MirrorLink> find(String name) {
        return links.stream().filter(link -> link.name().equals(name)).findFirst();
    }

    /** Returns those of these topics that are not promoted mirrors. */
    public List<String> unpromoted(List<String> topics) {
        Set<String> promoted = links.stream()
                .flatMap(link -> link.topics().stream())
                .filter(topic -> topic.stage() == MirrorStage.PROMOTED)
                .map(MirrorTopic::name)
                .collect(Collectors.toSet());
        return topics.stream().filter(topic -> !promoted.contains(topic)).toList();
    }

    /** Returns a link. Throws {@link ClientException} if there is none of this name. */
    public MirrorLink link(String name) {
        return find(name)
                .orElseThrow(() -> ClientException.fatal(
                        "there is no mirror link " + name + "; `flotilla mirror list` shows the links"));
    }
}
