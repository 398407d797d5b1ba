package io.flotilla.broker.mirror.link;

import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.mirror.MirrorLink;
import io.flotilla.broker.metadata.mirror.MirrorStage;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What the steps of one round of a link share.
 *
 * @param number higher than that of every earlier round, whichever broker ran it
 * @param followed by name, the link's mirrors in {@code image} that still copy a topic that the source has
 */
record Round(
        long number,
        LinkServices services,
        MetadataImage image,
        MirrorLink link,
        SourceView source,
        SortedMap<String, MirrorTopic> followed,
        Notices notices,
        Hazards hazards) {
    static Round begin(long number, LinkServices services, MetadataImage image, MirrorLink link, SourceView source) {
        Round round = new Round(number, services, image, link, source, new TreeMap<>(), new Notices(), new Hazards());
        round.mirrors().forEach((name, mirror) -> {
            // A new leader's image may lack its predecessor's failover, whose rewind this round must not undo.
            MirrorTopic now = services.image().mirrors().topic(mirror.topicId());
            if (mirror.stage().copies() && now != null && now.stage().copies()) {
                String mismatch = source.mismatch(name, mirror);
                if (mismatch == null) {
                    round.followed.put(name, mirror);
                } else {
                    round.notices.add(
                            mirror.stage() == MirrorStage.DRAINING ? Notices.Kind.PROMOTION : Notices.Kind.TOPIC,
                            name,
                            mismatch);
                }
            }
        });
        return round;
    }

    /** Returns all topics of the link, by name. */
    SortedMap<String, MirrorTopic> mirrors() {
        SortedMap<String, MirrorTopic> byName = new TreeMap<>();
        image.mirrors()
                .topicsOf(link.name())
                .forEach(mirror -> byName.put(image.topic(mirror.topicId()).name(), mirror));
        return byName;
    }
}
