/** Components that run this broker's replicas, serve their records and maintain their logs. */
package io.flotilla.broker.features.partitions;
