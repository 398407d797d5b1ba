/**
 * A small blocking Kafka client for our tools: one request at a time per connection. It returns typed results and never prints. What it
 * cannot do yet it refuses in words. Nothing of the server is used here, only {@code wire}, so it talks to any Kafka.
 */
package io.flotilla.client;
