/** The rules that an administrator sets for topics, and their JSON form. The controller enforces them. */
@NullMarked
package io.flotilla.broker.config.topicrules;

import org.jspecify.annotations.NullMarked;
