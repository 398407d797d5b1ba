/** The HTTP endpoint for metrics and health checks. */
package io.flotilla.broker.http;
