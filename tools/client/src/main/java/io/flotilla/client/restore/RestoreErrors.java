package io.flotilla.client.restore;

import io.flotilla.client.ClientException;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.frame.ErrorCode;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Checks the responses of a restore. It needs several rights on up to two topics, so the broker says which one is missing. */
@NullMarked
final class RestoreErrors {
    private static final Pattern MISSING_RIGHT =
            Pattern.compile("This needs (READ|DELETE|CREATE|WRITE|DESCRIBE) on topic '(.*)'");

    private RestoreErrors() {}

    /** Throws {@link ClientException} for an error. */
    static void check(KafkaClient client, short code, String doing, @Nullable String message) {
        Matcher missing = MISSING_RIGHT.matcher(String.valueOf(message));
        if (code == ErrorCode.TOPIC_AUTHORIZATION_FAILED.code() && missing.matches()) {
            throw ClientException.denied(
                    doing, client.user(), Operation.valueOf(missing.group(1)).onTopic(missing.group(2)));
        }
        client.check(code, doing, message, Operation.ALTER.onCluster());
    }
}
