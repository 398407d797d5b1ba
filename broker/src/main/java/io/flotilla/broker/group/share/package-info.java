/**
 * Membership of share groups (KIP-932). Several members may have one partition, so nobody waits for a revocation. The groups' progress is
 * not here but in {@code broker.sharestate}.
 */
@NullMarked
package io.flotilla.broker.group.share;

import org.jspecify.annotations.NullMarked;
