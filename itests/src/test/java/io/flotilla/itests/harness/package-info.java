/** Clusters, clients, loads and tools that the tests of several packages share. It depends on no test. */
package io.flotilla.itests.harness;
