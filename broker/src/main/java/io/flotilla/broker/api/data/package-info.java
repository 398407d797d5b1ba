/** Handlers that write and read records: produce, fetch, offset lookups and record deletion. */
package io.flotilla.broker.api.data;
