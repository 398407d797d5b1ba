/**
 * Handlers that describe and change the cluster: topics, configuration, brokers, log directories and the metadata
 * quorum.
 */
package io.flotilla.broker.api.admin;
