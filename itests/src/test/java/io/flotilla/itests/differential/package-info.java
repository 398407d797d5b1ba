/** Sends seeded sequences of requests to a real Kafka and to Flotilla, compares the answers, and shrinks each difference. */
package io.flotilla.itests.differential;
