/**
 * Opens and closes the replicas of this broker as cluster metadata assigns them, and tracks which log directories work.
 */
package io.flotilla.broker.lifecycle;
