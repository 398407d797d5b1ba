/** What replicas report about themselves: metrics, elections in the log, and announcements to other brokers. */
package io.flotilla.broker.replica.report;
