/** The cluster's state in a backup: saves topics' definitions, users, ACLs, quotas, settings and groups' offsets, and adds them to another cluster. */
@NullMarked
package io.flotilla.broker.objectstore.cluster;

import org.jspecify.annotations.NullMarked;
