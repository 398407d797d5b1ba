/** Producing and fetching with real clients: transactions, compaction and bad input. */
package io.flotilla.itests.records;
