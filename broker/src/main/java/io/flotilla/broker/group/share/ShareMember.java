package io.flotilla.broker.group.share;

import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What a member of a share group says about itself.
 *
 * @param topics its subscription; kept sorted and without duplicates
 */
public record ShareMember(@Nullable String rackId, String clientId, String clientHost, List<String> topics) {
    public ShareMember {
        topics = List.copyOf(new TreeSet<>(topics));
    }
}
