/** The mirror links and mirror topics in the cluster metadata, and the settings and ACLs that a link may copy into it. */
package io.flotilla.broker.metadata.mirror;
