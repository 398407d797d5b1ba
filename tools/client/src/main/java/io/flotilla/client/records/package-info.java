/** Produces, fetches and browses records. */
package io.flotilla.client.records;
