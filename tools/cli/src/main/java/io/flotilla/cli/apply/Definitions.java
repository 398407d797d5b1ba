package io.flotilla.cli.apply;

import io.flotilla.broker.config.topicrules.TopicRule;
import io.flotilla.broker.security.acl.Acl;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.cli.output.Json;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * The content of a file, or of several together.
 *
 * @param scope what the file speaks for; nothing outside it is pruned
 * @param parts the scopes that make up {@code scope}, if there are several documents
 * @param incomplete the kinds of which the exporting user may not have seen everything; they are never pruned
 * @param groups the settings of each group, without units
 * @param topicRules null leaves the cluster's rules alone
 */
record Definitions(
        Scope scope,
        List<Scope> parts,
        Set<Kind> incomplete,
        SortedMap<String, Topic> topics,
        SortedSet<Acl> acls,
        SortedMap<QuotaTarget, SortedMap<String, Double>> quotas,
        SortedMap<String, SortedMap<String, String>> groups,
        @Nullable List<TopicRule> topicRules) {

    /**
     * @param partitions null leaves it to the cluster, as for the replication factor
     * @param settings values without units
     */
    record Topic(
            @Nullable Integer partitions, @Nullable Integer replicationFactor, SortedMap<String, String> settings) {}

    /** Whether something of a kind is defined within a scope. */
    boolean hasAny(Kind kind, Scope within) {
        return switch (kind) {
            case TOPICS, SETTINGS -> topics.keySet().stream().anyMatch(within::covers);
            case GROUPS -> groups.keySet().stream().anyMatch(within::covers);
            case ACLS -> acls.stream().anyMatch(within::covers);
            case QUOTAS -> quotas.keySet().stream().anyMatch(within::covers);
        };
    }

    /** The key that names a resource in an ACL's entry, such as {@code transactional-id-prefix}. */
    static String key(ResourceType type, boolean prefixed) {
        return word(type) + (prefixed ? "-prefix" : "");
    }

    static String word(Enum<?> constant) {
        return Json.name(constant).replace('_', '-');
    }
}
