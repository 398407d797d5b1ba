package io.flotilla.broker.group.consumer;

import io.flotilla.broker.regex.RegexWorkers;
import java.util.function.Predicate;

/**
 * The sender of a heartbeat.
 *
 * @param mayHurry whether the client bears a heartbeat interval that is shorter than the group's
 * @param mayDescribe tests a topic name against the sender's rights; called on any thread
 * @param regexes matches the sender's regular expressions
 */
public record Caller(
        String clientId,
        String clientHost,
        boolean mayHurry,
        Predicate<String> mayDescribe,
        RegexWorkers.Client regexes) {}
