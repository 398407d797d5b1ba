/** What a step of the differential test uses to talk to one broker. It knows only Kafka's message classes, never ours. */
package io.flotilla.itests.differential.client;
