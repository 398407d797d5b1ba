package io.flotilla.broker.controller;

import io.flotilla.broker.metadata.MetadataState;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.mirror.MirrorLink;
import io.flotilla.broker.metadata.mirror.MirrorStage;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.broker.metadata.mirror.MirroredAcls;
import io.flotilla.broker.security.Principal;
import io.flotilla.broker.security.acl.Acl;
import io.flotilla.broker.security.acl.ResourcePattern;
import io.flotilla.broker.security.acl.ResourceType;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/**
 * The ACLs that a link neither adds nor removes once a promotion has begun. The operator then locks the moved applications out of the
 * source, and that must not lock them out here. Made for one command.
 */
@NullMarked
final class FrozenAcls {
    private static final Principal EVERYONE = Principal.user(ResourcePattern.WILDCARD);

    /** The topics that applications may write here; empty until a promotion begins. */
    private final NavigableSet<String> openTopics = new TreeSet<>();

    /** The principals with a right on an open topic. */
    private final Set<Principal> moved = new HashSet<>();

    private final boolean allMoved;

    FrozenAcls(MetadataState state, MirrorLink link) {
        List<MirrorTopic> mirrors = state.mirrors.topicsOf(link.name());
        boolean begun = !mirrors.stream().allMatch(FrozenAcls::isMirroring)
                || link.retiredTopics().stream().anyMatch(state.topicsByName::containsKey);
        allMoved = begun && mirrors.stream().noneMatch(FrozenAcls::isMirroring);
        if (!begun) {
            return;
        }
        for (TopicInfo topic : state.topicsByName.values()) {
            MirrorTopic mirror = state.mirrors.topic(topic.id());
            if (!topic.internal() && (mirror == null || !isMirroring(mirror))) {
                openTopics.add(topic.name());
            }
        }
        state.acls.all().stream()
                .filter(acl -> acl.allows() && MirroredAcls.coversAny(acl, openTopics))
                .forEach(acl -> moved.add(acl.principal()));
    }

    /** Whether the link has no mirror left that follows the source. */
    boolean containsAll() {
        return allMoved;
    }

    /** An ACL on a group or a transactional id names no topic, so its principal decides. */
    boolean contains(Acl acl) {
        if (acl.pattern().type() == ResourceType.TOPIC) {
            return MirroredAcls.coversAny(acl, openTopics);
        }
        return acl.principal().equals(EVERYONE)
                ? !moved.isEmpty()
                : moved.contains(acl.principal()) || moved.contains(EVERYONE);
    }

    private static boolean isMirroring(MirrorTopic mirror) {
        return mirror.stage() == MirrorStage.MIRRORING;
    }
}
