package io.flotilla.broker.config;

import static io.flotilla.broker.config.properties.BrokerProperties.BROKER_ID;
import static io.flotilla.broker.config.properties.BrokerProperties.NODE_ID;

import io.flotilla.broker.config.iceberg.IcebergProperties;
import io.flotilla.broker.config.listeners.Listeners;
import io.flotilla.broker.config.listeners.NameCollisions;
import io.flotilla.broker.config.properties.AuthorizerProperties;
import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.broker.config.properties.GroupProperties;
import io.flotilla.broker.config.properties.MirrorLinkProperties;
import io.flotilla.broker.config.properties.RemoteStorageProperties;
import io.flotilla.broker.config.properties.TopicProperties;
import io.flotilla.broker.config.properties.UploadProperties;
import io.flotilla.broker.config.read.ConfigDraft;
import io.flotilla.broker.config.read.ConfigProviders;
import io.flotilla.broker.config.read.IgnoredSettings;
import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.config.read.PropertyFile.Entry;
import io.flotilla.broker.config.read.StraySecrets;
import io.flotilla.broker.config.read.ValueType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Turns entries into a {@link BrokerConfig}, or into the list of everything that is wrong with them. What is added later replaces
 * what was added earlier. Used once.
 */
public final class ConfigReader {
    private static final List<ValueType> NO_SECRETS =
            List.of(ValueType.BOOLEAN, ValueType.SHORT, ValueType.INT, ValueType.LONG, ValueType.DOUBLE);

    /** Addresses and places that the broker tells its clients anyway. */
    private static final Pattern PUBLISHED =
            Pattern.compile("(.*\\.)?listeners?|controller\\.quorum\\.voters|broker\\.rack|cluster\\.id|log\\.dirs?");

    private static final String ALONE = "This broker forms a cluster of its own, because Flotilla has no ZooKeeper."
            + " Set controller.quorum.voters=ID@host:port,... on every broker, or remove zookeeper.connect to run it alone";
    private static final String NO_ACLS =
            "ACLs are off, so every user may do everything, even change other users' SCRAM passwords;"
                    + " set authorizer.class.name and super.users";

    private final ConfigDraft draft;
    private final IgnoredSettings ignored = new IgnoredSettings();
    private final KafkaVariables kafkaVariables = new KafkaVariables();
    private final StraySecrets straySecrets = new StraySecrets();
    private Map<String, String> environment = System.getenv();

    /** The default of {@code log.dir} in a container; null elsewhere. */
    private String containerData;

    /** @param source where the entries come from, for messages about what is missing */
    public ConfigReader(String source) {
        this.draft = new ConfigDraft(source);
    }

    public ConfigReader file(List<Entry> entries) {
        for (Entry entry : entries) {
            Entry before = draft.entries.put(entry.name(), entry);
            // The name of an unknown entry may be a line of a key, and parse reports it anyway.
            if (before != null
                    && BrokerSettings.find(entry.name()) != null
                    && !before.value().trim().equals(entry.value().trim())) {
                draft.problem(entry, "is set a second time; the first is at " + before.origin());
            }
        }
        return this;
    }

    ConfigReader environment(Map<String, String> variables) {
        environment = variables;
        return replace(new ContainerEnvironment(variables, ignored, kafkaVariables).entries());
    }

    ConfigReader overrides(Map<String, String> overrides) {
        return replace(overrides.entrySet().stream()
                .map(override -> Entry.literal(override.getKey(), override.getValue(), "override"))
                .toList());
    }

    ConfigReader containerDefaults(String dataDirectory) {
        containerData = dataDirectory;
        return this;
    }

    private ConfigReader replace(List<Entry> entries) {
        // The id has two names, and a new value under either replaces both.
        List<String> idNames = List.of(NODE_ID.name(), BROKER_ID.name());
        if (entries.stream().anyMatch(entry -> idNames.contains(entry.name()))) {
            idNames.forEach(draft.entries::remove);
        }
        entries.forEach(entry -> draft.entries.put(entry.name(), entry));
        return this;
    }

    public BrokerConfig finish() {
        resolveReferences();
        if (containerData != null) {
            ContainerEnvironment.addDefaults(draft.entries, containerData);
        }
        LinkClientFile.includeAll(draft, ignored, environment);
        List.copyOf(draft.entries.values()).forEach(this::parse);
        matchIds();
        for (Property<?> property : BrokerProperties.all().values()) {
            String name = property.name();
            if (property.required() && !draft.entries.containsKey(name) && !draft.derived.containsKey(name)) {
                draft.problem(name + " must be set: " + property.doc());
            }
        }
        refuseIfAnyProblem();
        Optional<Listeners> listeners = ListenerResolver.resolve(draft);
        MirrorLinkProperties.check(draft);
        BrokerProperties.checkMetricsAccess(draft);
        checkClusterSettings();
        checkCordon();
        DependentLimits.reconcile(draft);
        BrokerProperties.deriveDefaultFactor(draft);
        refuseIfAnyProblem();
        SortedMap<String, String> texts = new TreeMap<>();
        SortedMap<String, String> shown = new TreeMap<>();
        draft.entries.forEach((name, entry) -> {
            texts.put(name, entry.value().trim());
            shown.put(name, entry.unresolved() == null || isPublic(name) ? texts.get(name) : entry.unresolved());
        });
        return new BrokerConfig(
                texts,
                shown,
                draft.derived,
                draft.values,
                listeners.orElseThrow(),
                warning(listeners.orElseThrow()),
                zooKeeperProblem());
    }

    private void resolveReferences() {
        List<String> problems = new ArrayList<>();
        Map<String, Entry> resolved = ConfigProviders.resolveBroker(draft.entries, environment, problems::add);
        if (!problems.isEmpty()) {
            draft.problems.addAll(problems);
            refuseIfAnyProblem();
        }
        draft.entries.clear();
        draft.entries.putAll(resolved);
    }

    /** Whether a property cannot hold a secret. Tools compute with such values, so they see them resolved. */
    private static boolean isPublic(String name) {
        Property<?> property = BrokerSettings.find(name);
        return NO_SECRETS.contains(property.type())
                || property.dynamic()
                || PUBLISHED.matcher(name).matches();
    }

    private void checkCordon() {
        new Cordon(draft.get(BrokerProperties.CORDONED_LOG_DIRS))
                .problem(
                        BrokerConfig.logDirs(draft.get(BrokerProperties.LOG_DIRS), draft.get(BrokerProperties.LOG_DIR)),
                        List.of())
                .ifPresent(problem -> draft.problem(BrokerProperties.CORDONED_LOG_DIRS, problem));
    }

    private void checkClusterSettings() {
        if (draft.isSet(BrokerProperties.TOPIC_RULES)
                && !draft.get(BrokerProperties.TOPIC_RULES).equals(BrokerProperties.TOPIC_RULES.defaultText())) {
            draft.problem(BrokerProperties.TOPIC_RULES, "applies to the whole cluster; set it with `flotilla apply`");
        }
        // Only a warning, because released brokers start with such a file.
        if (draft.get(UploadProperties.BACKUP) && !draft.get(RemoteStorageProperties.ENABLE)) {
            ignored.add(
                    UploadProperties.BACKUP.name(),
                    "nothing is backed up until you set remote.log.storage.system.enable=true and remote.storage.url");
        }
    }

    /** A single broker's file looks the same but for its replication factors, and must keep working. */
    private Optional<String> zooKeeperProblem() {
        if (!expectsZooKeeper()) {
            return Optional.empty();
        }
        return Stream.of(BrokerProperties.DEFAULT_REPLICATION_FACTOR, GroupProperties.OFFSETS_REPLICATION_FACTOR)
                .filter(factor -> draft.isSet(factor) && draft.get(factor) > 1)
                .findFirst()
                .map(factor ->
                        ConfigDraft.describe(draft.entries.get(factor.name()), "needs several brokers. " + ALONE));
    }

    private boolean expectsZooKeeper() {
        return draft.entries.containsKey("zookeeper.connect") && !draft.isSet(BrokerProperties.VOTERS);
    }

    private boolean hasLoginsWithoutAcls(Listeners listeners) {
        return draft.get(AuthorizerProperties.AUTHORIZER) == null
                && listeners.all().stream()
                        .anyMatch(listener ->
                                listener.servesClients() && listener.protocol().usesSasl());
    }

    private Optional<String> warning(Listeners listeners) {
        return Stream.of(
                        expectsZooKeeper() ? List.of(ALONE) : List.<String>of(),
                        hasLoginsWithoutAcls(listeners) ? List.of(NO_ACLS) : List.<String>of(),
                        NameCollisions.warnings(listeners),
                        kafkaVariables.warnings(),
                        ignored.warning().stream().toList())
                .flatMap(List::stream)
                .reduce((first, next) -> first + ". " + next);
    }

    private void refuseIfAnyProblem() {
        if (!draft.problems.isEmpty()) {
            throw new ConfigException(draft.problems);
        }
    }

    private void parse(Entry entry) {
        Property<?> property = BrokerSettings.find(entry.name());
        if (property == null) {
            if (!straySecrets.reportsName(entry, draft)) {
                draft.problems.add(entry.origin() + ": unknown property " + entry.name() + hint(entry.name()));
            }
            return;
        }
        // The message quotes the value, so secrets and Kafka's texts, which may be secrets, are left out.
        boolean own = BrokerProperties.all().containsKey(entry.name()) || property.perListener();
        boolean quoted = own ? property.type() != ValueType.PASSWORD : NO_SECRETS.contains(property.type());
        if (straySecrets.reportsValue(entry, quoted, draft)) {
            return;
        }
        // An issuer's URL may hold a password.
        if (quoted && !entry.name().matches(".*sasl\\..*\\.url")) {
            Optional<String> mistake = TypingMistakes.find(entry);
            if (mistake.isPresent()) {
                draft.problem(entry, mistake.get());
                return;
            }
        }
        try {
            draft.values.put(entry.name(), property.parse(entry.value()));
            ignored.addIfWithoutEffect(property);
            if (entry.name().startsWith(IcebergProperties.CATALOG_PREFIX)
                    && !draft.entries.containsKey(IcebergProperties.CATALOG_URI.name())) {
                ignored.add(entry.name(), IcebergProperties.CATALOG_URI + " is not set");
            }
        } catch (IllegalArgumentException e) {
            // A parser may quote any part of a value that is no password.
            String why = quoted && entry.unresolved() != null
                    ? "the value of " + entry.unresolved() + " is not allowed; must be " + property.allowed()
                    : e.getMessage();
            if (MirrorLinkProperties.isTuning(entry.name())) {
                draft.entries.remove(entry.name());
                ignored.add(entry.name(), entry.redact(why));
            } else {
                draft.problem(entry, why);
            }
        }
    }

    private void matchIds() {
        int brokerId = draft.isSet(BROKER_ID) ? draft.get(BROKER_ID) : -1;
        if (brokerId >= 0 && !draft.entries.containsKey(NODE_ID.name())) {
            draft.derive(NODE_ID, brokerId);
        } else if (brokerId >= 0 && draft.isSet(NODE_ID) && brokerId != draft.get(NODE_ID)) {
            draft.problem(BROKER_ID, "differs from node.id, " + draft.get(NODE_ID) + "; remove one of them");
        } else if (!draft.entries.containsKey(BROKER_ID.name()) && draft.isSet(NODE_ID)) {
            draft.derive(BROKER_ID, draft.get(NODE_ID));
        }
    }

    private static String hint(String name) {
        if (name.startsWith(";") || name.startsWith("//")) {
            return "; a comment starts with #";
        }
        String ofLink = MirrorLinkProperties.hint(name);
        if (ofLink != null) {
            return ofLink;
        }
        String nearest = BrokerSettings.nearest(ContainerEnvironment.propertyName(name));
        if (nearest == null && TopicProperties.all().containsKey(name)) {
            return "; it is a setting of topics";
        }
        return nearest != null
                ? "; did you mean " + nearest + "?"
                : "; docs/reference/configuration.md lists all of them";
    }
}
