package io.flotilla.broker.monitor;

import io.flotilla.broker.security.Principal;
import io.flotilla.broker.security.acl.Permissions;
import io.flotilla.wire.message.DescribeBrokerStatusResponse.RegistryLimit;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** What the schema registry offers to the health check, as a shared service. Thread-safe. */
@NullMarked
public interface RegistryLimits {
    /** Returns the limits that are nearly reached, and names only subjects that the user may read. Does not block. */
    CompletableFuture<List<RegistryLimit>> nearlyReached(Principal user, Permissions permissions);
}
