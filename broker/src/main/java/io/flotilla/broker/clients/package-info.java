/** Who is connected to this broker, how much each connection sends and receives, and who uses each topic. */
@NullMarked
package io.flotilla.broker.clients;

import org.jspecify.annotations.NullMarked;
