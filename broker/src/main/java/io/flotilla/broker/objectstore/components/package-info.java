/** Components for tiered storage, backups and restores. */
package io.flotilla.broker.objectstore.components;
