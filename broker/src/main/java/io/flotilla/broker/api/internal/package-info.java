/** Handlers of Flotilla's private requests, which brokers and the command line send. ApiVersions does not list them. */
package io.flotilla.broker.api.internal;
