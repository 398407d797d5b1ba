/** Real brokers whose disks are corrupt, full, lost or rolled back. */
package io.flotilla.itests.disks;
