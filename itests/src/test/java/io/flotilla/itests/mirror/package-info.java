/** Mirroring from real Kafka and Flotilla clusters. */
package io.flotilla.itests.mirror;
