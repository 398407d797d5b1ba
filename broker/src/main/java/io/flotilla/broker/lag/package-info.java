/**
 * Consumer lag, for the metrics, the commands and the console. A broker reports the groups that it coordinates: it reads their committed offsets and asks the partitions'
 * leaders how far behind those are. Only a scrape or a request starts a measurement, so an unobserved broker does nothing.
 *
 * <p>The metadata leader reports the readers without a group, by the fetches that all brokers have seen.
 *
 * <p>Retention asks the other way round: before a leader deletes records, it surveys the groups' positions, and counts what expires unread.
 */
@NullMarked
package io.flotilla.broker.lag;

import org.jspecify.annotations.NullMarked;
