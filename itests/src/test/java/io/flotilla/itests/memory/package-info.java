/** Fills every memory pool and stored state of real brokers through public requests. */
package io.flotilla.itests.memory;
