/** Subscriptions to clients' metrics: their settings, and what they ask of one client. */
@NullMarked
package io.flotilla.broker.telemetry.subscription;

import org.jspecify.annotations.NullMarked;
