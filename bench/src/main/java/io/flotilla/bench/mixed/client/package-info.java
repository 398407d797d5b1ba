/** What the applications of a seed share: connections, a clock, and the ledger of acknowledged records. */
@NullMarked
package io.flotilla.bench.mixed.client;

import org.jspecify.annotations.NullMarked;
