package io.flotilla.broker.mirror.link;

import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.mirror.MirrorLink;
import io.flotilla.broker.mirror.rules.GroupTopics;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Names the topics that a link's groups need and that this cluster gets no copy of. */
final class MissingTopics {
    private MissingTopics() {}

    /** Returns a clause with the command that adds them, given the link's pattern and the source's topics that match it. */
    static Optional<String> describe(
            MetadataImage image, String link, String pattern, Set<String> matching, GroupTopics groups) {
        GroupTopics.LeftOut missing = groups.leftOut(
                name -> isCovered(image, link, name) || (image.topic(name) == null && matching.contains(name)));
        if (missing.byGroup().isEmpty()) {
            return Optional.empty();
        }
        List<String> taken = missing.topics().stream()
                .filter(name -> image.topic(name) != null)
                .toList();
        return Optional.of("copied groups need topics that the link leaves out, and would lose their state or input: "
                + GroupTopics.some(missing.describe())
                + (matching.containsAll(missing.topics())
                        ? ""
                        : "; add them with `flotilla mirror update " + link + " " + missing.option(pattern) + "`")
                + (taken.isEmpty() ? "" : "; topics of this cluster have taken the names " + GroupTopics.some(taken)));
    }

    /** Adds a hazard if a Streams group gets offsets for the link's mirrors, but not all of its state. */
    static void reportState(Round round, String group, GroupTopics topics) {
        // Unlike the round's image, this has the mirrors that the round has created.
        MetadataImage image = round.services().image();
        List<String> missing = topics.stateOf(group).stream()
                .filter(name -> !isCovered(image, round.link().name(), name))
                .toList();
        List<String> mirrors = topics.neededBy(group).stream()
                .filter(name -> TopicSync.isOwn(image, round.link().name(), name))
                .toList();
        if (!missing.isEmpty() && !mirrors.isEmpty()) {
            round.hazards()
                    .add(
                            Hazards.Kind.MISSING_STATE,
                            group,
                            "group " + group
                                    + " would compute wrong results, because this cluster has no mirror of its state in "
                                    + GroupTopics.some(missing),
                            mirrors);
        }
    }

    /** Whether the topic here is a copy of the source's, or the original that a return copies there. */
    private static boolean isCovered(MetadataImage image, String link, String name) {
        TopicInfo local = image.topic(name);
        MirrorLink known = image.mirrors().link(link);
        return local != null
                && (image.mirrors().topic(local.id()) != null
                        || (known != null && known.retiredTopics().contains(name)));
    }
}
