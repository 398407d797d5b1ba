/** What a property is, how files are read, and how the layers of settings resolve. */
package io.flotilla.broker.config.read;
