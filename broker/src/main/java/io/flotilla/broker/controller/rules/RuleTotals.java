package io.flotilla.broker.controller.rules;

import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.config.topicrules.TopicRule;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.TopicKind;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.wire.message.DescribeTopicRulesResponse;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The topic rules, and what each one's topics use under one set of defaults. It follows the metadata by counting only the topics that
 * changed, so each topic's name meets the expressions once. It stores nothing: a new controller counts again. For one thread.
 */
@NullMarked
public final class RuleTotals {
    /** A slice of the first count takes a few milliseconds. */
    private static final long STEPS_PER_SLICE = 1 << 18;

    /** Reading a topic's settings costs about as much as this many steps of an expression. */
    private static final long STEPS_PER_TOPIC = 256;

    private final ConfigLayers layers;
    private final List<Account> accounts;
    private final Map<UUID, Account> accountByTopic = new HashMap<>();

    /** The topics that existed at the start, and that the first count has not reached. */
    private Iterator<TopicInfo> uncounted;

    /** Every counted topic is counted as this image has it. */
    private MetadataImage image;

    /** A rule with the topics that it decides. */
    static final class Account {
        final TopicRule rule;
        private final Map<UUID, Member> members = new LinkedHashMap<>();

        /** The sum over the members. */
        private TopicUse use = TopicUse.NONE;

        private Account(TopicRule rule) {
            this.rule = rule;
        }
    }

    private record Member(String name, TopicUse use) {}

    /** Takes the rules from the cluster's settings in {@code layers}, and counts nothing yet. */
    public RuleTotals(MetadataImage image, ConfigLayers layers) {
        String json = layers.cluster().getOrDefault(BrokerProperties.TOPIC_RULES.name(), "[]");
        this.layers = layers;
        this.accounts = TopicRule.parseAll(json).stream().map(Account::new).toList();
        this.image = image;
        this.uncounted = accounts.isEmpty()
                ? Collections.emptyIterator()
                : image.topics().iterator();
    }

    /** The rules and defaults that the counts assume. */
    public ConfigLayers layers() {
        return layers;
    }

    /** Counts the topics that changed since the last image. */
    public void follow(MetadataImage next) {
        MetadataImage last = image;
        image = next;
        if (!accounts.isEmpty()) {
            next.topicsChangedSince(last).forEach(this::count);
        }
    }

    /** Continues the first count for a bounded time, and returns whether topics remain. */
    public boolean countSlice() {
        long steps = 0;
        while (uncounted.hasNext() && steps < STEPS_PER_SLICE) {
            TopicInfo topic = uncounted.next();
            count(topic.id());
            steps += STEPS_PER_TOPIC;
            for (Account account : accounts) {
                steps += account.rule.regex().steps(topic.name());
            }
        }
        return uncounted.hasNext();
    }

    /** Only a request that overtakes the slices has anything left to count. */
    private void finishCount() {
        uncounted.forEachRemaining(topic -> count(topic.id()));
        uncounted = Collections.emptyIterator();
    }

    private void count(UUID id) {
        TopicInfo topic = image.topic(id);
        Account account = accountByTopic.remove(id);
        Member counted = account == null ? null : account.members.remove(id);
        if (account != null && counted != null) {
            account.use = account.use.minus(counted.use());
        }
        if (topic == null) {
            return;
        }
        if (counted == null || !counted.name().equals(topic.name())) {
            account = accountOf(topic.name()).orElse(null);
        }
        if (account != null) {
            TopicUse use = TopicUse.of(topic, topic.configs(), layers);
            account.members.put(id, new Member(topic.name(), use));
            account.use = account.use.plus(use);
            accountByTopic.put(id, account);
        }
    }

    /** Returns the account of the first rule that matches. A built-in dead-letter topic counts with its source; no rule decides the brokers' other topics. */
    Optional<Account> accountOf(String topic) {
        if (TopicNames.isInternal(topic) || topic.equals(TopicNames.SCHEMAS)) {
            return Optional.empty();
        }
        String name = TopicKind.ownerOf(topic);
        return accounts.stream()
                .filter(account -> account.rule.regex().matches(name))
                .findFirst();
    }

    TopicUse use(Account account) {
        finishCount();
        return account.use;
    }

    public DescribeTopicRulesResponse describe() {
        return DescribeTopicRulesResponse.builder()
                .rules(accounts.stream().map(this::describe).toList())
                .build();
    }

    private DescribeTopicRulesResponse.Rule describe(Account account) {
        TopicUse use = use(account);
        Long maxBytes = account.rule.totalSize();
        return DescribeTopicRulesResponse.Rule.builder()
                .match(account.rule.match())
                .topics(account.members.size())
                .partitions(use.partitions())
                .maxPartitions(orNone(account.rule.totalPartitions()))
                .bytes(use.cappedBytes())
                .maxBytes(orNone(maxBytes))
                .unlimited((int) account.members.values().stream()
                        .filter(member -> member.use().unlimitedReplicas() > 0)
                        .count())
                .members(account.members.values().stream()
                        .filter(member -> maxBytes != null)
                        .map(member -> new DescribeTopicRulesResponse.Topic(
                                member.name(), (int) member.use().partitions()))
                        .toList())
                .build();
    }

    private static long orNone(@Nullable Long limit) {
        return limit == null ? -1 : limit;
    }
}
