/**
 * The checked configuration of a broker, a topic and a group, built from files, variables and the tables in {@code properties}.
 * What a property does lives with the code that reads it, not here.
 */
package io.flotilla.broker.config;
