package io.flotilla.broker.share.deadletter;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.config.properties.GroupKeys;
import io.flotilla.broker.security.Groups;
import io.flotilla.broker.security.Principal;
import io.flotilla.broker.security.acl.Acl;
import io.flotilla.broker.security.acl.Acls;
import io.flotilla.broker.security.acl.Authorizer;
import io.flotilla.broker.security.acl.HostPattern;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.Requester;
import io.flotilla.broker.security.acl.ResourcePattern;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.broker.security.acl.StoredRequester;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class CopyRightsTest {
    private static final Principal TEAM = Principal.group("a, b");
    private static final Principal AUDITOR = Principal.user("auditor");

    private Acls acls = Acls.NONE;
    private final CopyRights rights = new CopyRights(new Authorizer(Set.of(), false, () -> acls));

    @Test
    void theAuthorNeedsEachRightAndMayHaveItThroughAGroup() {
        var author = new Requester(Principal.user("CN=x,O=y"), Groups.of(List.of(TEAM.name())), "::1");
        List<Acl> needed = List.of(
                allow(TEAM, Operation.READ, ResourceType.TOPIC, "jobs"),
                allow(TEAM, Operation.READ, ResourceType.GROUP, "workers"),
                allow(TEAM, Operation.WRITE, ResourceType.TOPIC, "letters"));
        needed.forEach(acl -> acls = acls.plus(acl));
        acls = acls.plus(allow(AUDITOR, Operation.READ, ResourceType.TOPIC, "letters"));
        Map<String, String> settings = Map.of(GroupKeys.DEAD_LETTER_AUTHOR.name(), StoredRequester.format(author));
        assertThat(problem(settings)).isNull();

        for (Acl acl : needed) {
            acls = acls.minus(acl);
            assertThat(problem(settings)).contains("User:CN=x,O=y");
            acls = acls.plus(acl);
        }
    }

    @Test
    void withoutAnAuthorEveryReaderOfTheLettersMustBeOneOfTheJobs() {
        acls = acls.plus(allow(AUDITOR, Operation.READ, ResourceType.TOPIC, "letters"));
        assertThat(problem(Map.of())).contains("User:auditor");

        acls = acls.plus(allow(AUDITOR, Operation.READ, ResourceType.TOPIC, "jobs"));
        assertThat(problem(Map.of())).isNull();
    }

    private @Nullable String problem(Map<String, String> settings) {
        return rights.problem("workers", settings, "jobs", "letters");
    }

    private static Acl allow(Principal principal, Operation operation, ResourceType type, String name) {
        return new Acl(new ResourcePattern(type, false, name), principal, HostPattern.of("*"), operation, true);
    }
}
