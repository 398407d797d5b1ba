/** The clients that put load on a cluster, and what starts and times them. */
package io.flotilla.bench.load.clients;
