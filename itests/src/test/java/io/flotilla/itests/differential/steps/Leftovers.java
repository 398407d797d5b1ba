package io.flotilla.itests.differential.steps;

import io.flotilla.itests.differential.client.Client;
import java.util.List;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData.DeleteAclsFilter;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;

/** Removes what any family may leave behind: topics, and the guest's rights. */
public final class Leftovers {
    private static final byte ANY = 1;

    private Leftovers() {}

    public static void remove(Client client) {
        List<DeleteTopicState> topics = Topics.of(client).existing().stream()
                .map(name -> new DeleteTopicState().setName(name))
                .toList();
        client.quietly(
                new DeleteTopicsRequestData().setTopics(topics).setTimeoutMs(30_000), DeleteTopicsResponseData.class);
        var filter = new DeleteAclsFilter()
                .setResourceTypeFilter(ANY)
                .setResourceNameFilter(null)
                .setPatternTypeFilter(ANY)
                .setPrincipalFilter(client.guestPrincipal())
                .setHostFilter(null)
                .setOperation(ANY)
                .setPermissionType(ANY);
        var deleted =
                client.quietly(new DeleteAclsRequestData().setFilters(List.of(filter)), DeleteAclsResponseData.class);
        if (!deleted.filterResults().get(0).matchingAcls().isEmpty()) {
            client.settle();
        }
    }
}
