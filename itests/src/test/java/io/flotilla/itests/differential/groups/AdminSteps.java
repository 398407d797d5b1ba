package io.flotilla.itests.differential.groups;

import static io.flotilla.itests.differential.client.StepKind.reading;
import static io.flotilla.itests.differential.client.StepKind.writing;

import io.flotilla.itests.differential.client.Client;
import io.flotilla.itests.differential.client.Dice;
import io.flotilla.itests.differential.client.StepKind;
import io.flotilla.itests.differential.groups.Group.Kind;
import java.util.List;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/** Finds, lists, describes and deletes groups of any type. */
final class AdminSteps {
    private AdminSteps() {}

    static List<StepKind> kinds(Kind type) {
        return List.of(
                reading("find coordinator", 1, AdminSteps::findCoordinator),
                reading("list groups", 2, AdminSteps::list),
                reading(
                        "describe classic groups",
                        type == Kind.CLASSIC ? 4 : 1,
                        client -> describe(client.anyUser(), Groups.of(client).some(type))),
                writing(
                        "delete groups",
                        2,
                        client -> delete(client.anyUser(), Groups.of(client).some(type))));
    }

    private static void findCoordinator(Client client) {
        Dice dice = client.dice();
        int version = client.version(ApiKeys.FIND_COORDINATOR);
        List<String> keys = dice.some(() -> dice.mostly(client.name("key" + dice.between(1, 2)), ""));
        var request = new FindCoordinatorRequestData()
                .setKeyType(
                        version == 0
                                ? 0
                                : dice.mostly(dice.between(0, 1), 2, 3, -1).byteValue());
        if (version >= 4) {
            request.setCoordinatorKeys(keys);
        } else {
            request.setKey(keys.isEmpty() ? "" : keys.get(0));
        }
        client.condition(request.keyType() != 0 && request.keyType() != 1, "another key type");
        client.anyUser().send(request);
    }

    private static void list(Client client) {
        Dice dice = client.dice();
        int version = client.version(ApiKeys.LIST_GROUPS);
        var request = new ListGroupsRequestData();
        if (version >= 4 && dice.chance(50)) {
            request.setStatesFilter(dice.some(() -> dice.oneOf(
                    "Stable",
                    "stable",
                    " Empty ",
                    "Empty",
                    "CompletingRebalance",
                    "Reconciling",
                    "NotReady",
                    "Dead",
                    "")));
        }
        client.condition(request.statesFilter().contains("NotReady"), "the filter NotReady");
        if (version >= 5 && dice.chance(50)) {
            request.setTypesFilter(
                    dice.some(() -> dice.oneOf("classic", "Consumer", "SHARE", "streams", " classic", "unknown", "")));
        }
        client.anyUser().send(request);
    }

    static void describe(Client client, List<Group> groups) {
        boolean withOperations = client.dice().chance(30) && client.version(ApiKeys.DESCRIBE_GROUPS) >= 3;
        client.send(new DescribeGroupsRequestData()
                .setGroups(Groups.ids(groups))
                .setIncludeAuthorizedOperations(withOperations));
    }

    static void delete(Client client, List<Group> groups) {
        var response = client.send(
                new DeleteGroupsRequestData().setGroupsNames(Groups.ids(groups)), DeleteGroupsResponseData.class);
        response.results().stream()
                .filter(result -> result.errorCode() == 0)
                .forEach(result -> Groups.of(client).deleted(result.groupId()));
    }
}
