/** The balancer's planner: a pure function from the cluster's load to replica moves and leadership transfers. */
@NullMarked
package io.flotilla.broker.balance.plan;

import org.jspecify.annotations.NullMarked;
