package io.flotilla.broker.api.tier;

import io.flotilla.broker.clusterbackup.RestoreCheck;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.restore.RemoteCalls;
import io.flotilla.broker.tier.backup.OffsetFolders;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.CheckRestoreRequest;
import io.flotilla.wire.message.CheckRestoreResponse;
import java.util.concurrent.CompletableFuture;

/** CheckRestore (32141): what would be unsafe about a restore. */
public record CheckRestoreHandler(
        RemoteCalls store, OffsetFolders offsets, MetadataCache metadata, boolean enforcesAcls)
        implements RestoreHandler<CheckRestoreRequest, CheckRestoreResponse> {
    @Override
    public ApiKey api() {
        return ApiKey.CHECK_RESTORE;
    }

    @Override
    public boolean onController() {
        return true;
    }

    @Override
    public CompletableFuture<CheckRestoreResponse> handle(RequestContext context, CheckRestoreRequest request) {
        return store.run(objects -> new RestoreCheck(request, metadata.image(), enforcesAcls).run(objects, offsets));
    }

    @Override
    public CheckRestoreResponse error(
            RequestContext context, CheckRestoreRequest request, ErrorCode error, String message) {
        return CheckRestoreResponse.builder()
                .errorCode(error.code())
                .errorMessage(message)
                .build();
    }
}
