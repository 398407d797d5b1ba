package io.flotilla.broker.group.consumer;

import java.util.function.Predicate;

/**
 * The sender of a heartbeat.
 *
 * @param mayDescribe tests a topic name against the sender's rights; called on any thread
 */
public record Caller(String clientId, String clientHost, Predicate<String> mayDescribe) {}
