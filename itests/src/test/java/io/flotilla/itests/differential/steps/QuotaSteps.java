package io.flotilla.itests.differential.steps;

import static io.flotilla.itests.differential.client.StepKind.reading;
import static io.flotilla.itests.differential.client.StepKind.writing;

import io.flotilla.itests.differential.client.Client;
import io.flotilla.itests.differential.client.Dice;
import io.flotilla.itests.differential.client.Family;
import io.flotilla.itests.differential.client.StepKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.protocol.ApiMessage;

/** Sets and lists quotas. Those that are stored bind only users and client ids that never connect. */
public final class QuotaSteps implements Family {
    private static final List<String> KEYS =
            List.of("producer_byte_rate", "consumer_byte_rate", "request_percentage", "controller_mutation_rate");

    /** The entities that may have quotas now. */
    private static final class Stored {
        final List<List<AlterClientQuotasRequestData.EntityData>> entities = new ArrayList<>();
    }

    @Override
    public String name() {
        return "quotas";
    }

    @Override
    public List<StepKind> kinds() {
        return List.of(
                writing("set quotas", 4, client -> alter(client, false)),
                reading("validate quotas", 8, client -> alter(client, true)),
                reading("describe quotas", 8, QuotaSteps::describe),
                AclSteps.GRANT);
    }

    @Override
    public void cleanUp(Client client) {
        var removals = KEYS.stream()
                .map(key ->
                        new AlterClientQuotasRequestData.OpData().setKey(key).setRemove(true))
                .toList();
        var entries = client.state(Stored.class, Stored::new).entities.stream()
                .distinct()
                .map(entity -> new AlterClientQuotasRequestData.EntryData()
                        .setEntity(entity)
                        .setOps(removals))
                .toList();
        if (!entries.isEmpty()) {
            client.quietly(new AlterClientQuotasRequestData().setEntries(entries), ApiMessage.class);
        }
    }

    private static AlterClientQuotasRequestData.EntityData part(String type, String name) {
        return new AlterClientQuotasRequestData.EntityData().setEntityType(type).setEntityName(name);
    }

    private static List<AlterClientQuotasRequestData.EntityData> entity(Client client, boolean validateOnly) {
        Dice dice = client.dice();
        var user = part("user", client.name(dice.oneOf("u", "v")));
        var clientId = part("client-id", client.name("c"));
        if (validateOnly && dice.chance(50)) {
            var ip = part("ip", dice.oneOf("127.0.0.9", "127.0.0.9", "::1", null, ""));
            return dice.oneOf(
                    List.of(ip),
                    List.of(ip),
                    List.of(ip, user),
                    List.of(),
                    List.of(user, user),
                    List.of(part("user", dice.oneOf(null, ""))),
                    List.of(part("client-id", dice.oneOf(null, ""))),
                    List.of(part(dice.oneOf("planet", ""), client.name("c"))));
        }
        return dice.oneOf(
                List.of(user),
                List.of(clientId),
                List.of(user, clientId),
                List.of(clientId, user),
                List.of(user, part("client-id", null)));
    }

    private static void alter(Client client, boolean validateOnly) {
        Dice dice = client.dice();
        var request = new AlterClientQuotasRequestData()
                .setValidateOnly(validateOnly)
                .setEntries(dice.some(() -> new AlterClientQuotasRequestData.EntryData()
                        .setEntity(entity(client, validateOnly))
                        .setOps(dice.some(() -> new AlterClientQuotasRequestData.OpData()
                                .setKey(
                                        dice.chance(80)
                                                ? dice.among(KEYS)
                                                : dice.oneOf(
                                                        "connection_creation_rate",
                                                        "connection_creation_rate",
                                                        "no_such_rate"))
                                .setValue(
                                        dice.chance(validateOnly ? 60 : 95)
                                                ? dice.oneOf(1.0, 1000.0)
                                                : dice.oneOf(0.0, -1.0, 0.5, 1.5, 3e9, 1e19))
                                .setRemove(dice.chance(20))))));
        client.conditionOnRepeats(
                request.entries().stream()
                        .map(entry -> Set.copyOf(entry.entity()))
                        .toList(),
                "an entity twice");
        request.entries().forEach(entry -> client.conditionOnRepeats(entry.entity(), "a type twice"));
        request.entries()
                .forEach(entry -> client.conditionOnRepeats(
                        entry.ops().stream().map(op -> op.key()).toList(), "a quota twice"));
        client.anyUser().send(request);
        if (!validateOnly) {
            request.entries()
                    .forEach(entry ->
                            client.state(Stored.class, Stored::new).entities.add(entry.entity()));
            client.settle();
        }
    }

    private static void describe(Client client) {
        Dice dice = client.dice();
        var request = new DescribeClientQuotasRequestData().setStrict(dice.chance(50));
        request.setComponents(dice.some(() -> {
            String type = dice.mostly(dice.oneOf("user", "client-id"), "ip", "ip", "planet", "");
            byte matchType = dice.chance(97) ? (byte) dice.between(0, 2) : 3;
            String name = dice.mostly(client.name(type.equals("user") ? "u" : "c"), "");
            return new DescribeClientQuotasRequestData.ComponentData()
                    .setEntityType(type)
                    .setMatchType(matchType)
                    .setMatch(dice.mostly(matchType == 0, matchType != 0) ? name : null);
        }));
        client.anyUser().send(request);
    }
}
