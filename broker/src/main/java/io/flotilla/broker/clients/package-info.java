/** Who is connected to this broker, and how much each connection sends and receives. */
@NullMarked
package io.flotilla.broker.clients;

import org.jspecify.annotations.NullMarked;
