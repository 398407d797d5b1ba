package io.flotilla.itests.differential.steps;

import static io.flotilla.itests.differential.client.StepKind.reading;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flotilla.itests.differential.client.Client;
import io.flotilla.itests.differential.client.Dice;
import io.flotilla.itests.differential.client.Family;
import io.flotilla.itests.differential.client.StepKind;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsRequestData;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsResponseData;
import org.apache.kafka.common.message.PushTelemetryRequestData;
import org.apache.kafka.common.message.PushTelemetryResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** Subscribes one client instance to metrics, and pushes them. */
public final class TelemetrySteps implements Family {
    @Override
    public String name() {
        return "telemetry";
    }

    @Override
    public List<StepKind> kinds() {
        return List.of(reading("push metrics", 6, TelemetrySteps::push), ClusterSteps.API_VERSIONS);
    }

    /** One at a time, because a change of any subscription makes brokers forget what each instance pushed last. */
    private static synchronized void push(Client client) {
        if (!client.supports(ApiKeys.PUSH_TELEMETRY)) {
            return;
        }
        Dice dice = client.dice();
        Uuid instance = new Uuid(client.name("").hashCode(), dice.between(2, Integer.MAX_VALUE - 1));
        boolean subscribed = dice.chance(30);
        try {
            if (subscribed) {
                subscribe(
                        client,
                        List.of(
                                new Setting("match", "client_instance_id=" + instance),
                                new Setting("metrics", dice.oneOf("*", "org.apache.kafka.producer.", "a,b")),
                                new Setting("interval.ms", dice.oneOf("60000", "3600000"))));
            }
            converse(client.anyUser(), instance);
        } finally {
            if (subscribed) {
                subscribe(client, List.of());
            }
        }
    }

    private static void subscribe(Client client, List<Setting> settings) {
        var resource = new AlterConfigsRequestData.AlterConfigsResource()
                .setResourceType(ConfigSteps.CLIENT_METRICS)
                .setResourceName(client.name("subscription"));
        settings.forEach(setting -> resource.configs()
                .add(new AlterConfigsRequestData.AlterableConfig()
                        .setName(setting.name())
                        .setValue(setting.value())));
        var request = new AlterConfigsRequestData();
        request.resources().add(resource);
        client.quietly(request, ApiMessage.class);
        client.settle();
    }

    private static void converse(Client client, Uuid wanted) {
        Dice dice = client.dice();
        var get = new GetTelemetrySubscriptionsRequestData().setClientInstanceId(dice.mostly(wanted, Uuid.ZERO_UUID));
        var subscription = client.start(get, 0)
                .masking(json -> ((ObjectNode) json).remove("subscriptionId"))
                .await(GetTelemetrySubscriptionsResponseData.class);
        Uuid instance = get.clientInstanceId().equals(wanted) ? wanted : subscription.clientInstanceId();
        for (int i = dice.between(1, 2); i > 0; i--) {
            boolean garbage = dice.chance(10);
            client.condition(garbage, "a payload that is not OTLP");
            var pushed = client.send(
                    new PushTelemetryRequestData()
                            .setClientInstanceId(dice.mostly(instance, Uuid.ZERO_UUID))
                            .setSubscriptionId(subscription.subscriptionId() + dice.mostly(0, 1))
                            .setTerminating(dice.chance(30))
                            .setCompressionType(dice.mostly(0, 9, -1).byteValue())
                            .setMetrics(ByteBuffer.wrap(garbage ? new byte[] {-1, -1} : new byte[0])),
                    PushTelemetryResponseData.class);
            // Kafka remembers parts of a push that it refuses.
            if (pushed.errorCode() != 0) {
                return;
            }
        }
    }
}
