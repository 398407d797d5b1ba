package io.flotilla.broker.env;

import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * How many client connections a broker serves at once. No limit cuts off another broker.
 *
 * @param overrides the limits that replace {@code maxPerHost}, by IP address or host name
 */
@NullMarked
public record ConnectionLimits(int max, int maxPerHost, Map<String, Integer> overrides) {}
