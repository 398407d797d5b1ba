/** Tiered storage, backup and restore. */
package io.flotilla.itests.objectstore;
