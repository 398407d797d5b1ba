package io.flotilla.cli.group;

import com.google.re2j.Pattern;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.groups.Group;
import io.flotilla.client.groups.Groups;
import io.flotilla.client.mirror.MirrorLink;
import io.flotilla.client.mirror.MirrorStage;
import io.flotilla.client.mirror.MirrorTopic;
import io.flotilla.client.mirror.Mirrors;
import io.flotilla.wire.message.RedriveGroups;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the {@linkplain RedriveGroups groups of redrives} whose position belongs to a link's source, because all their dead-letter topics
 * are mirrors of a working link. Deleting such a group lets the link copy the position. Keeping it would send the source's letters again after a promotion.
 */
@NullMarked
final class MirroredRedrives {
    private MirroredRedrives() {}

    /** Returns the ids of those among some groups. Finds none if the user may not see the links. */
    static Set<String> among(KafkaClient client, List<Groups.Listed> groups) {
        List<Groups.Listed> redrives = groups.stream()
                .filter(group -> RedriveGroups.includes(group.id()))
                .toList();
        if (redrives.isEmpty() || !new Groups(client).listsAll() || !new Mirrors(client).isSupported()) {
            return Set.of();
        }
        List<MirrorLink> links = new Mirrors(client).status().links();
        return new Groups(client)
                .describeAvailable(redrives).stream()
                        .filter(group -> isCopied(group, links))
                        .map(Group::id)
                        .collect(Collectors.toSet());
    }

    private static boolean isCopied(Group group, List<MirrorLink> links) {
        Set<String> mirrors = links.stream()
                .filter(link -> link.state().equals("active")
                        && link.groupPattern() != null
                        && RedriveGroups.withShareGroup(group.id())
                                .anyMatch(Pattern.compile(link.groupPattern())::matches))
                .flatMap(link -> link.topics().stream())
                .filter(topic -> topic.stage() == MirrorStage.MIRRORING || topic.stage() == MirrorStage.DRAINING)
                .map(MirrorTopic::name)
                .collect(Collectors.toSet());
        return !mirrors.isEmpty()
                && group.partitions().stream()
                        .allMatch(progress ->
                                mirrors.contains(progress.partition().topic()));
    }
}
