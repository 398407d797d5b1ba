/** Dead-letter topics of share groups (KIP-1191): the records that report an undeliverable record, and their way to the topic. */
@NullMarked
package io.flotilla.broker.share.deadletter;

import org.jspecify.annotations.NullMarked;
