/** Components that report metrics, memory use and health. */
package io.flotilla.broker.features.monitoring;
