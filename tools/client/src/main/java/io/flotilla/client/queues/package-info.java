/** Share groups as job queues: counts their records, reads their dead letters, and sends those back. */
@NullMarked
package io.flotilla.client.queues;

import org.jspecify.annotations.NullMarked;
