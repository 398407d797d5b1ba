package io.flotilla.broker.objectstore.cluster;

import io.flotilla.broker.controller.ClusterController;
import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.metadata.ConfigResource;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.RecordType;
import io.flotilla.broker.metadata.security.AclRecords;
import io.flotilla.broker.metadata.security.ScramUsers;
import io.flotilla.broker.quota.QuotaEntity;
import io.flotilla.broker.quota.QuotaKey;
import io.flotilla.broker.quota.QuotaTable;
import io.flotilla.broker.security.acl.Acl;
import io.flotilla.broker.security.acl.Acls;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ClusterQuotaRecord;
import io.flotilla.wire.message.IncrementalAlterConfigsRequest;
import io.flotilla.wire.message.Message;
import io.flotilla.wire.message.RestoreClusterResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * One kind of saved state. A restore adds the items that the cluster lacks.
 *
 * @param kind in words for the operator
 * @param add returns the reasons for the items that it refuses
 */
record StatePart<T>(
        String kind,
        List<T> items,
        BiPredicate<MetadataImage, T> exists,
        BiFunction<ClusterController, List<T>, Outcome<List<String>>> add) {
    /** Keeps each command short, and its records within a batch. */
    private static final int ITEMS_PER_COMMAND = 500;

    /** Settings that apply together. */
    record Settings(ConfigResource resource, Map<String, String> values) {}

    /** A user who exists gets nothing: a credential for another mechanism would bring an old password back. */
    static StatePart<String> users(ScramUsers saved) {
        return new StatePart<>(
                "users",
                List.copyOf(saved.byName().keySet()),
                (image, name) -> image.scramUsers().byName().containsKey(name),
                (controller, names) -> {
                    List<Message> records = new ArrayList<>();
                    if (!controller.image().scramUsers().isInitialized()) {
                        records.add(Objects.requireNonNull(saved.key()));
                    }
                    names.forEach(name -> records.addAll(saved.credentials(name).values()));
                    return new Outcome<>(
                            records.stream().map(RecordType::encode).toList(), List.of());
                });
    }

    /** Denials come first, so an interrupted restore allows nothing that the saved cluster denied. */
    static StatePart<Acl> acls(Acls saved) {
        return new StatePart<>(
                "ACLs",
                saved.all().stream().sorted(Comparator.comparing(Acl::allows)).toList(),
                (image, acl) -> image.acls().all().contains(acl),
                (controller, acls) -> write(acls.stream().map(acl -> AclRecords.of(acl, false))));
    }

    static StatePart<ClusterQuotaRecord> quotas(QuotaTable saved) {
        return new StatePart<>(
                "quotas",
                saved.toRecords(),
                (image, quota) -> image.quotas()
                        .of(new QuotaEntity(quota.user(), quota.clientId(), quota.ip()))
                        .containsKey(QuotaKey.named(quota.key()).orElseThrow()),
                (controller, quotas) -> write(quotas.stream()));
    }

    /** Settings pass the checks of AlterConfigs, because what is valid depends on the brokers' properties. */
    static StatePart<Settings> settings(String kind, List<Settings> saved) {
        return new StatePart<>(kind, saved, StatePart::isSet, StatePart::set);
    }

    private static boolean isSet(MetadataImage image, Settings settings) {
        String name = settings.resource().name();
        return switch (settings.resource().type()) {
            case ConfigResource.GROUP -> !image.groupConfigs(name).isEmpty();
            case ConfigResource.CLIENT_METRICS -> image.clientMetrics().containsKey(name);
            default ->
                image.clusterConfigs().keySet().containsAll(settings.values().keySet());
        };
    }

    private static Outcome<List<String>> set(ClusterController controller, List<Settings> all) {
        List<MachineRecord> records = new ArrayList<>();
        List<String> refusals = new ArrayList<>();
        for (Settings settings : all) {
            ConfigResource resource = settings.resource();
            List<IncrementalAlterConfigsRequest.Config> configs = settings.values().entrySet().stream()
                    .map(entry -> IncrementalAlterConfigsRequest.Config.builder()
                            .name(entry.getKey())
                            .value(entry.getValue())
                            .build())
                    .toList();
            var outcome = controller.restoreConfigs(new IncrementalAlterConfigsRequest(
                    List.of(new IncrementalAlterConfigsRequest.Resource(resource.type(), resource.name(), configs)),
                    false));
            records.addAll(outcome.records());
            var result = outcome.response().responses().get(0);
            if (result.errorCode() != ErrorCode.NONE.code()) {
                refusals.add("Cannot set %s on %s: %s"
                        .formatted(
                                settings.values(),
                                resource.isAllBrokers() ? "the cluster" : resource.name(),
                                result.errorMessage()));
            }
        }
        return new Outcome<>(records, refusals);
    }

    private static Outcome<List<String>> write(Stream<? extends Message> records) {
        return Outcome.ofMany(records.map(RecordType::encode).toList(), List.of());
    }

    /** The commands that restore this part, to run in order. Each decides on the metadata of its moment, so it overwrites nothing. */
    List<Function<ClusterController, Outcome<List<String>>>> commands() {
        List<Function<ClusterController, Outcome<List<String>>>> commands = new ArrayList<>();
        for (int from = 0; from < items.size(); from += ITEMS_PER_COMMAND) {
            List<T> some = items.subList(from, Math.min(items.size(), from + ITEMS_PER_COMMAND));
            commands.add(controller -> add.apply(controller, missing(controller.image(), some)));
        }
        return commands;
    }

    RestoreClusterResponse.Part count(MetadataImage image) {
        return new RestoreClusterResponse.Part(
                kind, items.size(), missing(image, items).size());
    }

    private List<T> missing(MetadataImage image, List<T> some) {
        return some.stream().filter(item -> !exists.test(image, item)).toList();
    }
}
