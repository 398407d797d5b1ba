/** {@code flotilla start}: runs a broker in this process, with its log and its console. */
package io.flotilla.cli.server;
