/** What each of Flotilla's format versions allows. Logs, brokers and clients share it, so it depends on nothing. */
package io.flotilla.wire.format;
