/**
 * A broker as a whole. {@link io.flotilla.broker.Broker} runs it from start to stop and lists its components; those are in
 * {@code features}, and build on {@code core}.
 */
package io.flotilla.broker;
