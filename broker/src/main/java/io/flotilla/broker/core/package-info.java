/** What every feature builds on, and what opens a broker, joins it to its cluster and decides its readiness. */
package io.flotilla.broker.core;
