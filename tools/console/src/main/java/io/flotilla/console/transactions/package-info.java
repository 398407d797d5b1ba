/** The page of open transactions. */
@NullMarked
package io.flotilla.console.transactions;

import org.jspecify.annotations.NullMarked;
