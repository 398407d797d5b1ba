/**
 * What every broker knows of the cluster: the records of the metadata log, the immutable image they yield, and who
 * leads what.
 */
package io.flotilla.broker.metadata;
