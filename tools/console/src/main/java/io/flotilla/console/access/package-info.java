/** The pages that manage users, ACLs and quotas. */
@NullMarked
package io.flotilla.console.access;

import org.jspecify.annotations.NullMarked;
