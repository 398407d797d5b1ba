/** The page that shows what the cluster has saved to its object store. */
@NullMarked
package io.flotilla.console.backups;

import org.jspecify.annotations.NullMarked;
