package io.flotilla.itests.differential.steps;

import static io.flotilla.itests.differential.client.StepKind.reading;
import static io.flotilla.itests.differential.client.StepKind.writing;

import io.flotilla.itests.differential.client.Client;
import io.flotilla.itests.differential.client.Dice;
import io.flotilla.itests.differential.client.Family;
import io.flotilla.itests.differential.client.StepKind;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.protocol.ApiMessage;

/** Creates, lists and deletes ACLs. Every ACL and filter names one of this sequence's principals, so sequences do not meet. */
public final class AclSteps implements Family {
    private static final byte ANY = 1;
    private static final byte TOPIC = 2;
    private static final byte CLUSTER = 4;
    private static final byte LITERAL = 3;
    private static final byte PREFIXED = 4;
    private static final byte DENY = 2;
    private static final byte ALLOW = 3;

    /** Gives the guest a right on a topic or the cluster, so that other steps meet partial rights. */
    static final StepKind GRANT = writing("grant", 1, AclSteps::grant);

    @Override
    public String name() {
        return "acls";
    }

    @Override
    public List<StepKind> kinds() {
        return List.of(
                GRANT,
                writing("create ACLs", 4, AclSteps::create),
                reading("describe ACLs", 6, AclSteps::describe),
                writing("delete ACLs", 2, AclSteps::delete));
    }

    @Override
    public void cleanUp(Client client) {
        var filters = otherPrincipals(client).stream()
                .map(principal -> new DeleteAclsRequestData.DeleteAclsFilter()
                        .setResourceTypeFilter(ANY)
                        .setResourceNameFilter(null)
                        .setPatternTypeFilter(ANY)
                        .setPrincipalFilter(principal)
                        .setHostFilter(null)
                        .setOperation(ANY)
                        .setPermissionType(ANY))
                .toList();
        client.quietly(new DeleteAclsRequestData().setFilters(filters), ApiMessage.class);
    }

    private static List<String> otherPrincipals(Client client) {
        return List.of(
                "User:" + client.name("other"),
                "Group:" + client.name("x"),
                client.name("typeless"),
                ":" + client.name("x"));
    }

    private static String principal(Client client) {
        String other = client.dice().among(otherPrincipals(client));
        return client.dice().mostly(client.guestPrincipal(), other);
    }

    private static void grant(Client client) {
        Dice dice = client.dice();
        var request = new CreateAclsRequestData();
        request.creations().addAll(dice.times(3, () -> {
            boolean onCluster = dice.chance(40);
            boolean prefixed = !onCluster && dice.chance(30);
            return new CreateAclsRequestData.AclCreation()
                    .setResourceType(onCluster ? CLUSTER : TOPIC)
                    .setResourceName(
                            onCluster
                                    ? "kafka-cluster"
                                    : prefixed
                                            ? client.name("")
                                            : Topics.of(client).any())
                    .setResourcePatternType(prefixed ? PREFIXED : LITERAL)
                    .setPrincipal(client.guestPrincipal())
                    .setHost("*")
                    .setOperation((byte) dice.between(AclOperation.READ.code(), AclOperation.IDEMPOTENT_WRITE.code()))
                    .setPermissionType(dice.mostly(ALLOW, DENY));
        }));
        client.send(request);
        client.settle();
    }

    private static String resourceName(Client client, byte type) {
        Dice dice = client.dice();
        String usual = dice.oneOf(Topics.of(client).any(), client.name(""), "*");
        return dice.mostly(type == CLUSTER ? "kafka-cluster" : usual, "", usual);
    }

    private static String host(Dice dice) {
        return dice.oneOf("*", "*", "127.0.0.1", "127.0.0.2", "127.0.0.0/8");
    }

    /** Draws a code between the bounds; rarely one that means "any", "unknown" or nothing. */
    private static byte code(Client client, int least, int most) {
        Dice dice = client.dice();
        byte code = (byte) (dice.chance(97) ? dice.between(least, most) : dice.oneOf(0, 1, 2, 99));
        client.condition(code == 0 || code == 99, "an unknown code");
        return code;
    }

    private static void create(Client client) {
        Dice dice = client.dice();
        var request = new CreateAclsRequestData();
        request.creations().addAll(dice.some(() -> {
            byte type = code(client, TOPIC, 7);
            String host = dice.chance(97) ? host(dice) : dice.oneOf("", "localhost", "127.0.0.1/33");
            client.condition(host.isEmpty() || host.equals("localhost"), "a host that is no address");
            return new CreateAclsRequestData.AclCreation()
                    .setResourceType(type)
                    .setResourceName(resourceName(client, type))
                    .setResourcePatternType(code(client, LITERAL, PREFIXED))
                    .setPrincipal(principal(client))
                    .setHost(host)
                    .setOperation(code(client, AclOperation.ALL.code(), AclOperation.TWO_PHASE_COMMIT.code()))
                    .setPermissionType(code(client, DENY, ALLOW));
        }));
        client.condition(
                request.creations().stream()
                        .anyMatch(acl -> acl.resourceType() == ANY
                                || acl.resourcePatternType() < LITERAL
                                || acl.operation() == ANY
                                || acl.permissionType() == ANY),
                "a filter's code");
        client.anyUser().send(request);
        client.settle();
    }

    private static DeleteAclsRequestData.DeleteAclsFilter filter(Client client) {
        Dice dice = client.dice();
        byte type = dice.chance(50) ? ANY : code(client, TOPIC, 7);
        return new DeleteAclsRequestData.DeleteAclsFilter()
                .setResourceTypeFilter(type)
                .setResourceNameFilter(dice.chance(50) ? null : resourceName(client, type))
                .setPatternTypeFilter(code(client, ANY, PREFIXED))
                .setPrincipalFilter(principal(client))
                .setHostFilter(dice.chance(70) ? null : host(dice))
                .setOperation(
                        dice.chance(70)
                                ? ANY
                                : code(client, AclOperation.ALL.code(), AclOperation.TWO_PHASE_COMMIT.code()))
                .setPermissionType(code(client, ANY, ALLOW));
    }

    private static void describe(Client client) {
        var filter = filter(client);
        client.anyUser()
                .send(new DescribeAclsRequestData()
                        .setResourceTypeFilter(filter.resourceTypeFilter())
                        .setResourceNameFilter(filter.resourceNameFilter())
                        .setPatternTypeFilter(filter.patternTypeFilter())
                        .setPrincipalFilter(filter.principalFilter())
                        .setHostFilter(filter.hostFilter())
                        .setOperation(filter.operation())
                        .setPermissionType(filter.permissionType()));
    }

    private static void delete(Client client) {
        var request = new DeleteAclsRequestData().setFilters(client.dice().some(() -> filter(client)));
        client.anyUser().send(request);
        client.settle();
    }
}
