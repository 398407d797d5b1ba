/** Many partitions, long loads, and clusters that grow and shrink. */
package io.flotilla.itests.scale;
