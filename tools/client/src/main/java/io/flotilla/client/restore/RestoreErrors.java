package io.flotilla.client.restore;

import io.flotilla.client.ClientException;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.frame.ErrorCode;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Checks the responses of a restore. It needs several rights on topics and groups, so the broker says which one is missing. */
@NullMarked
final class RestoreErrors {
    private static final Pattern MISSING_RIGHT =
            Pattern.compile("This needs (READ|DELETE|CREATE|WRITE|DESCRIBE) on (topic|group) '(.*)'");

    private RestoreErrors() {}

    /** Throws {@link ClientException} for an error. */
    static void check(KafkaClient client, short code, String doing, @Nullable String message) {
        Matcher missing = MISSING_RIGHT.matcher(String.valueOf(message));
        boolean isDenied = code == ErrorCode.TOPIC_AUTHORIZATION_FAILED.code()
                || code == ErrorCode.GROUP_AUTHORIZATION_FAILED.code();
        if (isDenied && missing.matches()) {
            Operation operation = Operation.valueOf(missing.group(1));
            String name = missing.group(3);
            throw ClientException.denied(
                    doing,
                    client.user(),
                    missing.group(2).equals("topic") ? operation.onTopic(name) : operation.onGroup(name));
        }
        client.check(code, doing, message, Operation.ALTER.onCluster());
    }
}
