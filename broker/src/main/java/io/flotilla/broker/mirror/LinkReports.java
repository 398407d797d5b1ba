package io.flotilla.broker.mirror;

import io.flotilla.wire.message.DescribeMirrorsResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** What the broker that follows a link's topics, groups and ACLs knows of it. Any thread. */
public interface LinkReports {
    /** The kind of hazard that says why the source is not up to date during a trial. */
    String RETURN_BEHIND = "return_behind";

    /** The kind of hazard that says why a link with transactions has long reached no cut. */
    String NO_CUT = "no_cut";

    /** Returns null unless this broker coordinates the link. */
    @Nullable
    Report report(String link);

    /** Returns the groups of this broker's coordinators that a failover of the link rewinds, or cannot rewind. Never fails. */
    CompletableFuture<List<DescribeMirrorsResponse.Group>> rewinds(String link);

    /**
     * The link-level fields of DescribeMirrors.
     *
     * @param problem why the coordinator cannot follow the source, and what to do
     * @param lastSyncMs when it last did, in milliseconds since the epoch, or -1
     * @param notices what it does not copy
     * @param hazards what can give an application a wrong result
     */
    record Report(
            @Nullable String problem,
            long lastSyncMs,
            int copiedGroups,
            List<DescribeMirrorsResponse.Notice> notices,
            List<DescribeMirrorsResponse.Hazard> hazards) {}
}
