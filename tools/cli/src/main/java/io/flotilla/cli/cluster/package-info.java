/** The commands for a whole cluster and its brokers. */
package io.flotilla.cli.cluster;
