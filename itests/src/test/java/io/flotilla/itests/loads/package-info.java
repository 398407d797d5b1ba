/** Uneven loads on healthy brokers. */
package io.flotilla.itests.loads;
