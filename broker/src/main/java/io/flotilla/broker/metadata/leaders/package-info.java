/** Who leads each partition, as leaders announce it, and the view of the cluster that clients get. */
package io.flotilla.broker.metadata.leaders;
