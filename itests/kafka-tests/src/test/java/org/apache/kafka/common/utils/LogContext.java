package org.apache.kafka.common.utils;

import org.slf4j.Logger;

/** Gives {@code ConsumerBounceTest} its logger. Immutable. */
public record LogContext(String prefix) {
    public Logger logger(Class<?> owner) {
        return new org.apache.kafka.common.utils.internals.LogContext(prefix).logger(owner);
    }
}
