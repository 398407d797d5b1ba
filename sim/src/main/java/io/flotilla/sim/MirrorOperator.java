package io.flotilla.sim;

import io.flotilla.broker.controller.MirrorAction;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.mirror.MirrorStage;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimulationFailure;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AlterMirrorRequest;
import io.flotilla.wire.message.AlterMirrorResponse;
import io.flotilla.wire.message.DeleteGroupsRequest;
import io.flotilla.wire.message.DeleteGroupsResponse;
import io.flotilla.wire.message.DescribeMirrorsRequest;
import io.flotilla.wire.message.DescribeMirrorsResponse;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The steps of the standby's runbook for one link, on the cluster that copies. Each lets time pass until it is done. */
@NullMarked
final class MirrorOperator {

    private final RestoreOperator site;
    private final String link;

    MirrorOperator(RestoreOperator site, String link) {
        this.site = site;
        this.link = link;
    }

    void create() {
        alter(request(MirrorAction.CREATE).topics(".*"));
    }

    /** @param bytesPerSecond -1 for no limit */
    void limit(long bytesPerSecond) {
        alter(request(MirrorAction.UPDATE).bytesPerSecond(bytesPerSecond));
    }

    /** Deletes the link, and the mirrors that it has created since the failover. */
    void delete() {
        alter(request(MirrorAction.DELETE));
        site.await(() -> site.newestImage().mirrors().link(link) == null, "the link stays");
        MetadataImage image = site.newestImage();
        copying(image)
                .forEach(mirror -> site.delete(image.topic(mirror.topicId()).name()));
    }

    /** Returns the time of the cut at which a failover would end, in milliseconds since 1970; -1 without one. */
    long cutMs() {
        return reports()
                .flatMap(report -> report.topics().stream())
                .mapToLong(DescribeMirrorsResponse.Topic::cutMs)
                .max()
                .orElse(-1);
    }

    /** Whether a failover would now give up copied offsets. */
    boolean holdsRecords() {
        return reports()
                .flatMap(report -> report.topics().stream())
                .flatMap(topic -> topic.partitions().stream())
                .anyMatch(partition -> partition.cutEnd() >= 0 && partition.cutEnd() < partition.copiedOffset());
    }

    private Stream<DescribeMirrorsResponse.Link> reports() {
        var request = new DescribeMirrorsRequest(link, false);
        return site.cluster.running().stream()
                .filter(SimBroker::isReady)
                .map(broker -> site.call(broker, request, DescribeMirrorsResponse.class))
                .flatMap(response -> response == null ? Stream.empty() : response.links().stream());
    }

    /** Starts a failover, and returns why the cluster refuses it. */
    Optional<String> failOver(boolean newestRecords) {
        AlterMirrorResponse response = site.insist(
                request(MirrorAction.FAILOVER).newestRecords(newestRecords).build(),
                AlterMirrorResponse.class,
                each -> RestoreOperator.unless(ErrorCode.POLICY_VIOLATION, each.errorCode()));
        return response.errorCode() == ErrorCode.NONE.code()
                ? Optional.empty()
                : Optional.of(String.valueOf(response.errorMessage()));
    }

    /** Returns once no broker knows a mirror that is still opening. */
    void awaitOpen() {
        site.await(
                () -> site.cluster.all().stream()
                        .allMatch(broker -> broker.isReady()
                                && stages(broker).anyMatch(MirrorStage.PROMOTED::equals)
                                && stages(broker).noneMatch(MirrorStage.OPENING::equals)),
                "the mirrors do not open");
    }

    private Stream<MirrorStage> stages(SimBroker broker) {
        return broker.broker().image().mirrors().topicsOf(link).stream().map(MirrorTopic::stage);
    }

    /** On a former primary: makes mirrors of these topics, by adoption or a new copy, and deletes an outdated group. */
    void mirrorBack(List<String> topics, String group) {
        create();
        for (int attempt = 0; !topics.stream().allMatch(this::isMirror); attempt++) {
            if (attempt == Simulation.PATIENCE_SECONDS) {
                throw new SimulationFailure(
                        "the old primary does not mirror back: " + reports().toList(), null);
            }
            alter(request(MirrorAction.RECOPY));
            alter(request(MirrorAction.UPDATE).topics(".*"));
            site.pass(300);
        }
        site.insist(
                new DeleteGroupsRequest(List.of(group)),
                DeleteGroupsResponse.class,
                response -> RestoreOperator.unless(
                        ErrorCode.GROUP_ID_NOT_FOUND,
                        response.results().getFirst().errorCode()));
    }

    boolean isMirror(String name) {
        MetadataImage image = site.newestImage();
        TopicInfo topic = image.topic(name);
        return topic != null && image.mirrors().topic(topic.id()) != null;
    }

    /** Waits until the mirrors have everything, and opens them. */
    void promote() {
        alter(request(MirrorAction.PROMOTE));
        for (int turn = 0; copying(site.newestImage()).findAny().isPresent(); turn++) {
            if (turn == 10 * Simulation.PATIENCE_SECONDS) {
                throw new SimulationFailure(
                        "the promotion does not end: " + reports().toList(), null);
            }
            site.pass(100);
        }
        awaitOpen();
    }

    private Stream<MirrorTopic> copying(MetadataImage image) {
        return image.mirrors().topicsOf(link).stream()
                .filter(mirror -> mirror.stage().copies());
    }

    private AlterMirrorRequest.Builder request(MirrorAction action) {
        return AlterMirrorRequest.builder().link(link).action(action.code());
    }

    private void alter(AlterMirrorRequest.Builder request) {
        site.insist(request.build(), AlterMirrorResponse.class, AlterMirrorResponse::errorCode);
    }
}
