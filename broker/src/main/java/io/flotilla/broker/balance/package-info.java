/** Balances the cluster: measures its load, has the planner decide, and carries out the moves and leadership transfers. */
package io.flotilla.broker.balance;
