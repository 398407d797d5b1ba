/** Components for consumer, streams and share groups, and for transactions. */
package io.flotilla.broker.features.coordinators;
