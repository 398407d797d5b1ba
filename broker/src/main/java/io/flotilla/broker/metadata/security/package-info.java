/** The ACLs and SCRAM credentials in the cluster metadata. */
package io.flotilla.broker.metadata.security;
