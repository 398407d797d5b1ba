/** Takes cuts, below which each transaction is whole or absent, for backups and mirror links. See {@code docs/internals/cuts.md}. */
@NullMarked
package io.flotilla.broker.cut;

import org.jspecify.annotations.NullMarked;
