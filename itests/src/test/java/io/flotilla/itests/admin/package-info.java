/** Kafka's admin client on real brokers: topics, settings, groups and quotas; and the brokers' metrics. */
package io.flotilla.itests.admin;
