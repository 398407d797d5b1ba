/** Components that change, describe and balance the cluster. */
package io.flotilla.broker.features.cluster;
