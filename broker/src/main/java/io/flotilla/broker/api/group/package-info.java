/** Handlers of consumer groups and committed offsets. They translate between the wire and {@code broker.group}. */
package io.flotilla.broker.api.group;
