/**
 * A broker as a whole. {@link io.flotilla.broker.Broker} runs it from start to stop and lists its components; {@code BrokerParts}
 * is the core that they share; each {@code *Component} assembles one feature from the subpackages.
 */
package io.flotilla.broker;
