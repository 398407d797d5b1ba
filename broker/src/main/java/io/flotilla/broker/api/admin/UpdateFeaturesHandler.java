package io.flotilla.broker.api.admin;

import io.flotilla.broker.controller.ClusterController;
import io.flotilla.broker.controller.MetadataLeader;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.audit.Change;
import io.flotilla.wire.message.UpdateFeaturesRequest;
import io.flotilla.wire.message.UpdateFeaturesResponse;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** UpdateFeatures (KIP-584): raises feature levels. Unlike Kafka, Flotilla refuses every downgrade. */
@NullMarked
public final class UpdateFeaturesHandler extends MetadataLeaderHandler<UpdateFeaturesRequest, UpdateFeaturesResponse> {
    public UpdateFeaturesHandler(MetadataLeader leader) {
        super(leader, ClusterController::updateFeatures);
    }

    @Override
    public Access<UpdateFeaturesRequest, UpdateFeaturesResponse> access() {
        return Access.cluster(Operation.ALTER);
    }

    @Override
    public List<Change> changes(UpdateFeaturesRequest request, UpdateFeaturesResponse response) {
        if (request.validateOnly()) {
            return List.of();
        }
        return request.featureUpdates().stream()
                .map(update ->
                        Change.ofCluster(update.feature() + "=" + update.maxVersionLevel(), response.errorCode()))
                .toList();
    }
}
