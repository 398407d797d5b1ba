/** Looks up topics, their partitions, leaders and offsets. */
package io.flotilla.client.topics;
