/**
 * Explains why a group is behind. {@link io.flotilla.client.explain.group.GroupObserver} collects facts from the brokers, and
 * {@link io.flotilla.client.explain.group.GroupExplainer} draws the conclusions without any I/O. The command and the console share both.
 */
@NullMarked
package io.flotilla.client.explain.group;

import org.jspecify.annotations.NullMarked;
