package io.flotilla.broker.mirror.link;

import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.env.Futures;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.CopyGroupOffsetsRequest;
import io.flotilla.wire.message.CopyGroupOffsetsRequest.Group;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Sends a round's groups to their coordinators in this cluster. */
final class LocalGroups {
    private static final int GROUPS_PER_REQUEST = 100;

    /** @param ahead whether the group has committed at the source what this cluster no longer copies */
    record Answer(Group group, ErrorCode error, boolean ahead) {
        boolean isUsedHere() {
            return error == ErrorCode.NON_EMPTY_GROUP;
        }
    }

    private LocalGroups() {}

    /** Asks whether this cluster uses the groups, and changes nothing. */
    static CompletableFuture<List<Answer>> probe(LinkServices services, Collection<String> ids) {
        return send(
                services,
                0,
                ids.stream().map(id -> Group.builder().groupId(id).build()).toList());
    }

    /** Returns an answer for each group. */
    static CompletableFuture<List<Answer>> send(LinkServices services, long round, List<Group> groups) {
        List<Answer> answers = new ArrayList<>();
        SortedMap<Integer, List<Group>> byCoordinator = new TreeMap<>();
        for (Group group : groups) {
            try {
                int coordinator = services.groups().coordinator(group.groupId()).id();
                byCoordinator
                        .computeIfAbsent(coordinator, first -> new ArrayList<>())
                        .add(group);
            } catch (CoordinatorException e) {
                answers.add(new Answer(group, e.error(), false));
            }
        }
        return Futures.gather(
                        byCoordinator.entrySet(),
                        each -> Futures.inChunks(
                                each.getValue(),
                                GROUPS_PER_REQUEST,
                                chunk -> send(services, round, each.getKey(), chunk, answers)))
                .thenApply(all -> answers);
    }

    private static CompletableFuture<Void> send(
            LinkServices services, long round, int coordinator, List<Group> groups, List<Answer> answers) {
        return services.ask(coordinator, new CopyGroupOffsetsRequest(round, groups, List.of(), List.of()))
                .thenAccept(response -> {
                    for (int i = 0; i < groups.size(); i++) {
                        Group group = groups.get(i);
                        answers.add(
                                response.isEmpty()
                                        ? new Answer(group, ErrorCode.COORDINATOR_NOT_AVAILABLE, false)
                                        : new Answer(
                                                group,
                                                ErrorCode.of(response.get()
                                                        .groupErrors()
                                                        .get(i)),
                                                response.get().aheadGroups().contains(group.groupId())));
                    }
                });
    }
}
