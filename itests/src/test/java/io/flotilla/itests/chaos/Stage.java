package io.flotilla.itests.chaos;

import io.flotilla.itests.harness.ProcessCluster;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.IntConsumer;

/**
 * What faults strike.
 *
 * @param topics a regular expression for the topics in which bits flip
 * @param afterFlip gets the broker on whose disk a bit has flipped
 */
public record Stage(ProcessCluster cluster, Switch network, Random random, String topics, IntConsumer afterFlip) {
    public <T> List<T> shuffled(Collection<T> items) {
        List<T> order = new ArrayList<>(items);
        Collections.shuffle(order, random);
        return order;
    }
}
