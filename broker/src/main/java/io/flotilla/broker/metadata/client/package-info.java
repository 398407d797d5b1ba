/**
 * What every broker asks of the controller: its registration, automatic and internal topics, and blocks of producer
 * ids.
 */
package io.flotilla.broker.metadata.client;
