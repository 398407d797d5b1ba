package io.flotilla.broker.security.acl;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.broker.security.Groups;
import io.flotilla.broker.security.Principal;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** A {@link Requester} as the value of a setting, so that brokers can check its rights again. The form must never change. */
@NullMarked
public final class StoredRequester {
    private static final String UNKNOWN_GROUPS = "unknown-groups";

    private StoredRequester() {}

    public static String format(Requester requester) {
        Groups groups = requester.groups();
        return Stream.concat(
                        Stream.of(
                                requester.principal().toString(),
                                requester.address(),
                                groups.isUnknown() ? UNKNOWN_GROUPS : "groups"),
                        groups.names().stream())
                .map(field -> URLEncoder.encode(field, UTF_8))
                .collect(Collectors.joining(","));
    }

    /** Throws {@link IllegalArgumentException} if {@link #format} did not write the text */
    public static Requester parse(String text) {
        List<String> fields = Stream.of(text.split(",", -1))
                .map(field -> URLDecoder.decode(field, UTF_8))
                .toList();
        if (fields.size() < 3) {
            throw new IllegalArgumentException("'" + text + "' names no principal, address and groups");
        }
        Groups groups =
                fields.get(2).equals(UNKNOWN_GROUPS) ? Groups.UNKNOWN : Groups.of(fields.subList(3, fields.size()));
        return new Requester(Principal.parse(fields.get(0)), groups, fields.get(1));
    }
}
