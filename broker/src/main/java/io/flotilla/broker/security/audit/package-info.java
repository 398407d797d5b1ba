/** The audit log: failed logins, denials and administrative changes. */
@NullMarked
package io.flotilla.broker.security.audit;

import org.jspecify.annotations.NullMarked;
