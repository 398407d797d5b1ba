/** Listeners: their addresses, security protocols, and TLS and SASL settings. */
package io.flotilla.broker.config.listeners;
