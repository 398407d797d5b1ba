package io.flotilla.console.groups;

import io.flotilla.broker.http.server.Response;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.client.groups.Group;
import io.flotilla.client.groups.GroupPause;
import io.flotilla.client.groups.Groups;
import io.flotilla.client.groups.OffsetDeletion;
import io.flotilla.console.web.Links;
import io.flotilla.console.web.Router;
import io.flotilla.console.web.Visit;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Deletes a group's offsets in a topic that it no longer reads. */
@NullMarked
public final class DeleteOffsetsForm {
    private DeleteOffsetsForm() {}

    static void addTo(Router router) {
        router.get("/group/delete-offsets", visit -> visit.page("groups/deleteOffsets", plan(visit)));
        router.post("/group/delete-offsets", DeleteOffsetsForm::delete);
    }

    /** The topics whose offsets the group's page offers to delete. During a pause or a rebalance, members lack the partitions that they read. */
    public static List<String> topics(Visit visit, Group group) {
        boolean awaitsPartitions = !group.members().isEmpty()
                && (!group.state().equals("Stable")
                        || group.members().stream()
                                .allMatch(member -> member.assignment().isEmpty()));
        if (awaitsPartitions || visit.readOnly() || !visit.may().onGroup(Operation.DELETE, group.id())) {
            return List.of();
        }
        List<String> unread = OffsetDeletion.unreadTopics(group);
        return unread.isEmpty() || new GroupPause(visit.client(), group.id()).isInForce() ? List.of() : unread;
    }

    private static OffsetDeletion plan(Visit visit) {
        return OffsetDeletion.plan(visit.client(), GroupPages.find(visit), visit.text("topic"));
    }

    private static Response delete(Visit visit) {
        String topic = visit.text("topic");
        visit.requireConfirmation(topic);
        plan(visit).apply();
        String id = visit.text("id");
        // A group without members may end with its last offset.
        boolean remains = new Groups(visit.client()).find(id).isPresent();
        return visit.done(
                remains ? Links.group(id) : "/groups",
                "Deleted the offsets of group " + id + " in topic " + topic + ".");
    }
}
