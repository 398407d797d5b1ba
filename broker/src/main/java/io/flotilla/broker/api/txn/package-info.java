/** Handlers of producer ids and transactions. */
package io.flotilla.broker.api.txn;
