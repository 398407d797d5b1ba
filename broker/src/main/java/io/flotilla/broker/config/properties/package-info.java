/** The tables of broker, topic and group properties, with their defaults and documentation. */
package io.flotilla.broker.config.properties;
