package io.flotilla.broker.api.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.security.Groups;
import io.flotilla.broker.security.Principal;
import io.flotilla.broker.security.acl.Acl;
import io.flotilla.broker.security.acl.Acls;
import io.flotilla.broker.security.acl.Authorizer;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.Permissions;
import io.flotilla.broker.security.acl.Requester;
import io.flotilla.broker.security.acl.ResourcePattern;
import io.flotilla.broker.security.acl.ResourceType;
import java.util.Arrays;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ListBlockedQueuesHandlerTest {
    private static final Principal USER = Principal.user("alice");
    private static final ResourcePattern GROUP = new ResourcePattern(ResourceType.GROUP, false, "workers");
    private static final ResourcePattern TOPIC = new ResourcePattern(ResourceType.TOPIC, false, "jobs");

    @Test
    void aQueueIsListedOnlyForUsersWhoMayDescribeTheClusterOrBothItsGroupAndItsTopic() {
        assertThat(isVisibleWith(GROUP)).isFalse();
        assertThat(isVisibleWith(TOPIC)).isFalse();
        assertThat(isVisibleWith(GROUP, TOPIC)).isTrue();
        assertThat(isVisibleWith(new ResourcePattern(ResourceType.CLUSTER, false, ResourceType.CLUSTER_NAME)))
                .isTrue();
    }

    private static boolean isVisibleWith(ResourcePattern... described) {
        Acls acls = Arrays.stream(described)
                .map(pattern -> new Acl(pattern, USER, "*", Operation.DESCRIBE, true))
                .reduce(Acls.NONE, Acls::plus, (first, second) -> second);
        Authorizer authorizer = new Authorizer(Set.of(), false, () -> acls);
        Permissions permissions = new Permissions(
                authorizer, new Requester(USER, Groups.NONE, "127.0.0.1"), (operation, type, name, group) -> {});
        return ListBlockedQueuesHandler.isVisible(permissions, "workers", "jobs");
    }
}
