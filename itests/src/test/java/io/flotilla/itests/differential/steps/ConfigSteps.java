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
import java.util.function.Supplier;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** Describes and changes settings. It only validates those of brokers, which all sequences share. */
public final class ConfigSteps implements Family {
    static final byte TOPIC = 2;
    static final byte BROKER = 4;
    static final byte BROKER_LOGGER = 8;
    static final byte CLIENT_METRICS = 16;
    static final byte GROUP = 32;

    static final StepKind CHANGE_TOPIC = writing("change a topic", 2, ConfigSteps::changeTopic);

    private static final byte UNKNOWN_TYPE = 99;
    private static final byte SET = 0;
    private static final byte DELETE = 1;
    private static final byte APPEND = 2;
    private static final byte SUBTRACT = 3;
    /** Stands for AlterConfigs, which has no operations. */
    private static final byte REPLACE = Byte.MIN_VALUE;

    private record Resource(byte type, String name) {}

    @Override
    public String name() {
        return "configs";
    }

    @Override
    public List<StepKind> kinds() {
        return List.of(
                CHANGE_TOPIC,
                writing("change a group", 1, ConfigSteps::changeGroup),
                reading("validate a setting", 14, ConfigSteps::validate),
                reading("validate odd requests", 4, ConfigSteps::validateOdd),
                reading("describe settings", 8, ConfigSteps::describe),
                reading("list resources", 2, ConfigSteps::list),
                AclSteps.GRANT);
    }

    @Override
    public void cleanUp(Client client) {
        var request = new AlterConfigsRequestData();
        request.resources()
                .add(new AlterConfigsRequestData.AlterConfigsResource()
                        .setResourceType(GROUP)
                        .setResourceName(client.name("configured")));
        client.quietly(request, ApiMessage.class);
    }

    private static Resource usual(Client client) {
        Dice dice = client.dice();
        byte type = dice.oneOf(
                TOPIC,
                TOPIC,
                TOPIC,
                GROUP,
                GROUP,
                BROKER,
                client.supports(ApiKeys.PUSH_TELEMETRY) ? CLIENT_METRICS : BROKER);
        return new Resource(
                type,
                switch (type) {
                    case TOPIC -> Topics.of(client).ensure(Topics.of(client).any());
                    case BROKER -> dice.oneOf("1", "1", "");
                    default -> client.name("configured");
                });
    }

    private static Resource odd(Client client) {
        Dice dice = client.dice();
        Resource usual = usual(client);
        Resource odd = dice.oneOf(
                new Resource(TOPIC, dice.oneOf(client.name("unknown"), client.name("in valid"), "")),
                new Resource(dice.oneOf(BROKER, BROKER_LOGGER), dice.oneOf("2", "-1", "one")),
                new Resource(BROKER_LOGGER, dice.oneOf("1", "")),
                new Resource(dice.oneOf(GROUP, client.supports(ApiKeys.PUSH_TELEMETRY) ? CLIENT_METRICS : GROUP), ""),
                new Resource(UNKNOWN_TYPE, client.name("any")));
        Resource resource = dice.chance(65) ? usual : odd;
        client.condition(resource.type() == BROKER_LOGGER, "loggers");
        client.condition(resource.equals(new Resource(BROKER, "2")), "an unknown broker");
        client.condition(resource.type() == UNKNOWN_TYPE, "an unknown resource type");
        return resource;
    }

    private static void changeTopic(Client client) {
        Dice dice = client.dice();
        var topic = new Resource(TOPIC, Topics.of(client).usual());
        alterAnyhow(
                client,
                List.of(topic),
                dice.some(() -> Setting.ofTopic(dice)),
                () -> dice.mostly(dice.oneOf(SET, SET, SET, DELETE), APPEND, SUBTRACT),
                false);
        client.settle();
    }

    private static void changeGroup(Client client) {
        Dice dice = client.dice();
        Setting setting = dice.oneOf(
                new Setting("consumer.session.timeout.ms", "50000"),
                new Setting("share.auto.offset.reset", "earliest"));
        alterAnyhow(
                client,
                List.of(new Resource(GROUP, client.name("configured"))),
                List.of(setting),
                () -> dice.oneOf(SET, DELETE),
                false);
        client.settle();
    }

    /** One step for each setting, value and way to change it. Random steps would take hours to reach them all. */
    public static List<StepKind> sweep() {
        List<StepKind> steps = new ArrayList<>();
        for (Resource resource : List.of(
                new Resource(TOPIC, "a"),
                new Resource(GROUP, "configured"),
                new Resource(CLIENT_METRICS, "configured"),
                new Resource(BROKER, "1"),
                new Resource(BROKER, ""))) {
            for (String name : Setting.names(resource.type())) {
                Setting.allValues(name).forEach(setting -> steps.add(sweepStep(resource, setting, SET)));
                for (byte operation : new byte[] {REPLACE, DELETE, APPEND, SUBTRACT}) {
                    Setting.someValues(name).forEach(setting -> steps.add(sweepStep(resource, setting, operation)));
                }
            }
        }
        return steps;
    }

    private static StepKind sweepStep(Resource shortNamed, Setting setting, byte operation) {
        return reading("validate a setting", 1, client -> {
            byte type = shortNamed.type();
            String name = type == BROKER ? shortNamed.name() : client.name(shortNamed.name());
            var resource = new Resource(type, type == TOPIC ? Topics.of(client).ensure(name) : name);
            mark(client, resource, setting);
            alter(client, List.of(resource), List.of(setting), operation == REPLACE ? null : () -> operation, true);
        });
    }

    private static void validate(Client client) {
        Dice dice = client.dice();
        Resource resource = usual(client);
        Setting setting = Setting.wild(dice, resource.type());
        mark(client, resource, setting);
        alterAnyhow(
                client, List.of(resource), List.of(setting), () -> dice.mostly(SET, DELETE, APPEND, SUBTRACT), true);
    }

    private static void mark(Client client, Resource resource, Setting setting) {
        client.condition(true, setting.name());
        client.condition(resource.type() == BROKER, "a broker");
        client.condition(resource.type() == CLIENT_METRICS, "client metrics");
    }

    private static void validateOdd(Client client) {
        Dice dice = client.dice();
        Setting setting = new Setting("compression.type", dice.mostly("gzip", (String) null));
        List<Resource> resources = dice.some(() -> odd(client));
        alterAnyhow(client, resources, dice.some(() -> setting), () -> dice.mostly(SET, (byte) 4, (byte) -1), true);
    }

    /** Sends either of the two APIs, as any user. */
    private static void alterAnyhow(
            Client client,
            List<Resource> resources,
            List<Setting> settings,
            Supplier<Byte> operations,
            boolean validateOnly) {
        client.anyUser();
        // Kafka never answers an AlterConfigs that names a resource twice.
        boolean replaces = client.dice().chance(30) && Set.copyOf(resources).size() == resources.size();
        alter(client, resources, settings, replaces ? null : operations, validateOnly);
    }

    /** @param operations null for AlterConfigs */
    private static void alter(
            Client client,
            List<Resource> resources,
            List<Setting> settings,
            Supplier<Byte> operations,
            boolean validateOnly) {
        client.condition(resources.contains(new Resource(BROKER, "")), "all brokers");
        client.condition(settings.stream().anyMatch(Setting::hasOddList), "an empty or repeated item");
        client.conditionOnRepeats(resources, "a resource or setting twice");
        client.conditionOnRepeats(settings, "a resource or setting twice");
        if (operations == null) {
            var request = new AlterConfigsRequestData().setValidateOnly(validateOnly);
            for (Resource resource : resources) {
                var entry = new AlterConfigsRequestData.AlterConfigsResource()
                        .setResourceType(resource.type())
                        .setResourceName(resource.name());
                settings.forEach(setting -> entry.configs()
                        .add(new AlterConfigsRequestData.AlterableConfig()
                                .setName(setting.name())
                                .setValue(setting.value())));
                request.resources().add(entry);
            }
            client.send(request);
            return;
        }
        var request = new IncrementalAlterConfigsRequestData().setValidateOnly(validateOnly);
        for (Resource resource : resources) {
            var entry = new IncrementalAlterConfigsRequestData.AlterConfigsResource()
                    .setResourceType(resource.type())
                    .setResourceName(resource.name());
            settings.forEach(setting -> entry.configs()
                    .add(new IncrementalAlterConfigsRequestData.AlterableConfig()
                            .setName(setting.name())
                            .setValue(setting.value())
                            .setConfigOperation(operations.get())));
            request.resources().add(entry);
            client.condition(
                    entry.configs().stream()
                            .anyMatch(config -> config.configOperation() < 0 || config.configOperation() > 3),
                    "an unknown operation");
            client.condition(
                    entry.configs().stream()
                            .anyMatch(config ->
                                    config.configOperation() == APPEND || config.configOperation() == SUBTRACT),
                    "appending or subtracting");
        }
        client.send(request);
    }

    private static void describe(Client client) {
        Dice dice = client.dice();
        var request = new DescribeConfigsRequestData()
                .setIncludeSynonyms(dice.chance(50))
                .setIncludeDocumentation(client.version(ApiKeys.DESCRIBE_CONFIGS) >= 3 && dice.chance(30))
                .setResources(dice.some(() -> {
                    Resource resource = odd(client);
                    List<String> keys = dice.times(
                            dice.between(1, 4),
                            () -> dice.mostly(dice.among(Setting.names(resource.type())), "no.such.setting"));
                    // The brokers have different sets of properties and loggers.
                    boolean all = dice.chance(30) && resource.type() != BROKER && resource.type() != BROKER_LOGGER;
                    return new DescribeConfigsRequestData.DescribeConfigsResource()
                            .setResourceType(resource.type())
                            .setResourceName(resource.name())
                            .setConfigurationKeys(all ? dice.oneOf(null, List.<String>of()) : keys);
                }));
        client.anyUser().send(request);
    }

    private static void list(Client client) {
        Dice dice = client.dice();
        var request = new ListConfigResourcesRequestData();
        if (client.version(ApiKeys.LIST_CONFIG_RESOURCES) >= 1 && dice.chance(80)) {
            request.setResourceTypes(dice.some(() ->
                    dice.mostly(dice.oneOf(TOPIC, BROKER, BROKER_LOGGER, CLIENT_METRICS, GROUP), (byte) 0, (byte) 99)));
        }
        client.anyUser().send(request);
    }
}
