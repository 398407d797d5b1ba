package io.flotilla.wire.acl;

import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.text.ControlCharacters;
import io.flotilla.wire.text.ShellWords;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A right that a request needs, for the message of a denial. It names only what the client itself asked for, so the message reveals
 * nothing about the cluster. Immutable.
 *
 * @param name of the resource; empty for the cluster
 */
@NullMarked
public record Right(Operation operation, Resource resource, String name) {

    /** The operations of ACLs that commands need. */
    public enum Operation {
        READ,
        WRITE,
        CREATE,
        DELETE,
        ALTER,
        DESCRIBE,
        DESCRIBE_CONFIGS,
        ALTER_CONFIGS,
        CLUSTER_ACTION;

        public Right onTopic(String topic) {
            return new Right(this, Resource.TOPIC, topic);
        }

        public Right onGroup(String group) {
            return new Right(this, Resource.GROUP, group);
        }

        public Right onTransactionalId(String id) {
            return new Right(this, Resource.TRANSACTIONAL_ID, id);
        }

        public Right onCluster() {
            return new Right(this, Resource.CLUSTER, "");
        }
    }

    /** The types of resources, each with the error that denies it. */
    public enum Resource {
        TOPIC("topic", "--topic", ErrorCode.TOPIC_AUTHORIZATION_FAILED),
        GROUP("group", "--group", ErrorCode.GROUP_AUTHORIZATION_FAILED),
        TRANSACTIONAL_ID("transactional id", "--transactional-id", ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED),
        CLUSTER("the cluster", "--cluster", ErrorCode.CLUSTER_AUTHORIZATION_FAILED);

        private final String words;
        private final String option;
        private final ErrorCode denial;

        Resource(String words, String option, ErrorCode denial) {
            this.words = words;
            this.option = option;
            this.denial = denial;
        }
    }

    /** The error with which a broker denies this right. */
    public ErrorCode denial() {
        return resource.denial;
    }

    /**
     * Says that a user lacks this right, and what to do.
     *
     * @param user the principal without {@code User:}, or null if only the broker knows it
     */
    public String lackedBy(@Nullable String user) {
        String lack = (user == null ? "the user" : "User:" + printable(user)) + " lacks " + this;
        return lack + "; " + remedy(user);
    }

    /** Says what to do about the lack. It never advises ALTER on the cluster, with which a user can grant itself every right. */
    public String remedy(@Nullable String user) {
        return equals(Operation.ALTER.onCluster())
                ? "only administrators should have that right, so ask an administrator to do this"
                : "an administrator grants it with `" + command(user) + "`";
    }

    /** Returns the command that grants this right to a user, who is named as for {@link #lackedBy}. */
    public String command(@Nullable String user) {
        if (!canBeGranted(name) || (user != null && !canBeGranted(user))) {
            return "flotilla acl create";
        }
        // The option strips one "User:".
        String who = user == null ? "NAME" : user.startsWith("User:") ? "User:" + user : user;
        return "flotilla acl create %s --operation %s %s"
                .formatted(
                        ShellWords.option("--user", who),
                        operation,
                        resource == Resource.CLUSTER ? resource.option : ShellWords.option(resource.option, name));
    }

    /** In an ACL, {@code *} means all, so a command with it would grant far more than is missing. */
    private static boolean canBeGranted(String name) {
        return !name.equals("*") && printable(name).equals(name);
    }

    /** A backtick would end the command in a message. */
    private static String printable(String text) {
        return ControlCharacters.hide(text).replace('`', '?');
    }

    /** Such as {@code WRITE on topic orders}. */
    @Override
    public String toString() {
        return operation + " on " + resource.words + (resource == Resource.CLUSTER ? "" : " " + printable(name));
    }
}
