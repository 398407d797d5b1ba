/** The mirror links and mirror topics in the cluster metadata. */
package io.flotilla.broker.metadata.mirror;
