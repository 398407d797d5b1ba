/** The web console of real brokers. */
package io.flotilla.itests.console;
