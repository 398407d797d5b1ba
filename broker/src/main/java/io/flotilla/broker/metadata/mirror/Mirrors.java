package io.flotilla.broker.metadata.mirror;

import io.flotilla.wire.message.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * The mirroring part of the cluster metadata. Immutable.
 *
 * @param links by name
 * @param topics by the local topic's id; a promoted topic keeps its entry until it is deleted
 */
@NullMarked
public record Mirrors(TreePMap<String, MirrorLink> links, TreePMap<UUID, MirrorTopic> topics) {
    public static final Mirrors NONE = new Mirrors(TreePMap.empty(), TreePMap.empty());

    public @Nullable MirrorLink link(String name) {
        return links.get(name);
    }

    /** Returns null for a topic that never was a mirror. */
    public @Nullable MirrorTopic topic(UUID topicId) {
        return topics.get(topicId);
    }

    /** Returns the topics of a link, which may be deleted, ordered by id. */
    public List<MirrorTopic> topicsOf(String link) {
        return topics.values().stream()
                .filter(topic -> topic.link().equals(link))
                .toList();
    }

    public Mirrors with(MirrorLink link) {
        return new Mirrors(links.plus(link.name(), link), topics);
    }

    public Mirrors with(MirrorTopic topic) {
        return new Mirrors(links, topics.plus(topic.topicId(), topic));
    }

    public Mirrors withoutLink(String name) {
        return new Mirrors(links.minus(name), topics);
    }

    /** Deleting a mirror makes its link copy it again. A promoted topic stays deleted. */
    public Mirrors withoutTopic(UUID id, String name) {
        MirrorTopic topic = topic(id);
        if (topic == null) {
            return this;
        }
        Mirrors rest = new Mirrors(links, topics.minus(id));
        MirrorLink link = link(topic.link());
        return link == null || topic.stage().copies() ? rest : rest.with(link.withRetired(name));
    }

    /** Returns the records that restore this state. */
    public List<Message> toRecords() {
        List<Message> records = new ArrayList<>();
        links.values().forEach(link -> records.add(link.toRecord()));
        topics.values().forEach(topic -> records.add(topic.toRecord()));
        return records;
    }

    /** The link's mirrors that are not opening or promoted, in the order of {@link #topicsOf}. */
    public List<MirrorTopic> copyingOf(String link) {
        return topicsOf(link).stream().filter(topic -> topic.stage().copies()).toList();
    }

    /** Whether the other differs at most in the mirrors' cuts. */
    public boolean isLike(Mirrors other) {
        return links.equals(other.links)
                && topics.size() == other.topics.size()
                && topics.values().stream().allMatch(topic -> topic.isLike(other.topic(topic.topicId())));
    }
}
