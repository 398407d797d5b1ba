/** Keep or abstain: recovery and repair report what a replica may have lost, and one rule decides what its vote is worth. */
@NullMarked
package io.flotilla.log.verdict;

import org.jspecify.annotations.NullMarked;
