package io.flotilla.cli.apply;

import io.flotilla.client.ClientException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One request that brings the cluster closer to the file.
 *
 * @param name the topic, the group, the ACL, or whom the quota limits
 * @param warnings what it can destroy
 */
record Change(Step step, String name, List<Detail> details, List<String> warnings, Request request) {
    /**
     * In the order of execution. Wherever a run stops, nobody has a right that neither the old nor the new ACLs give, and nothing is
     * removed before its replacement exists.
     */
    enum Step {
        CREATE_DENIAL("create", "acl"),
        CREATE_TOPIC("create", "topic"),
        ALTER_SETTINGS("update", "topic"),
        ADD_PARTITIONS("update", "topic"),
        /** After the topics, which the cluster validated under its old rules. */
        SET_TOPIC_RULES("update", "cluster"),
        ALTER_GROUP("update", "group"),
        SET_QUOTA("update", "quota"),
        CREATE_ALLOWANCE("create", "acl"),
        DELETE_QUOTA("delete", "quota"),
        DELETE_TOPIC("delete", "topic"),
        DELETE_ALLOWANCE("delete", "acl"),
        DELETE_DENIAL("delete", "acl"),
        /** Last, because the caller may need these ACLs for all other steps. */
        DELETE_CLUSTER_ALLOWANCE("delete", "acl"),
        DELETE_CLUSTER_DENIAL("delete", "acl");

        final String action;
        final String kind;

        Step(String action, String kind) {
            this.action = action;
            this.kind = kind;
        }
    }

    /** A value before and after, without units; null where there is none. */
    record Detail(
            String name, @Nullable String from, @Nullable String to) {}

    /** Throws {@link ClientException} if the cluster refuses, or would refuse. */
    interface Request {
        void send(boolean validateOnly);
    }
}
