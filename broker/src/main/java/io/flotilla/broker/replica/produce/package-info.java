/** What a produce asks for and gets back, and the limits that a replica applies to its producers. */
package io.flotilla.broker.replica.produce;
