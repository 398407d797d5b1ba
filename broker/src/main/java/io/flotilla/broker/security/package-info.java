/** Who a connection belongs to. The packages below authorize and audit. */
@NullMarked
package io.flotilla.broker.security;

import org.jspecify.annotations.NullMarked;
