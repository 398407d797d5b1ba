/** Keeps the cluster metadata within the heap of every broker, and finds who holds it. */
package io.flotilla.broker.controller.budget;
