package io.flotilla.bench.mixed;

import java.util.List;
import java.util.Optional;

/**
 * One seed on one system.
 *
 * @param outcome empty if the load did not finish
 * @param problems why it did not, and which brokers ended
 * @param logs the lines of brokers 1, 2 and 3
 */
record Play(Optional<Outcome> outcome, List<String> problems, List<List<String>> logs) {}
