/**
 * Metrics of topics and partitions, computed during a scrape from what replicas and the cluster view publish to all threads.
 */
@NullMarked
package io.flotilla.broker.monitor;

import org.jspecify.annotations.NullMarked;
