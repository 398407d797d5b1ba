/** The private APIs with which the command line describes and steers the balancer. */
@NullMarked
package io.flotilla.broker.api.balance;

import org.jspecify.annotations.NullMarked;
