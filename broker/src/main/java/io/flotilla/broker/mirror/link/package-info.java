/** The control plane of mirroring, on the metadata leader: it answers AlterMirror, follows the topics, settings, group offsets and ACLs of each source, and drives promotions. All of it lives on the metadata loop, and keeps no state that a new leader needs. */
@NullMarked
package io.flotilla.broker.mirror.link;

import org.jspecify.annotations.NullMarked;
