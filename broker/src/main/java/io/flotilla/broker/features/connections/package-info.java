/** Components that accept connections, authenticate clients and apply their quotas. */
package io.flotilla.broker.features.connections;
