package io.flotilla.cli.apply;

import io.flotilla.broker.security.IpAddress;
import io.flotilla.cli.output.Json;
import io.flotilla.wire.message.AlterClientQuotasRequest.Entity;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Whom a quota limits. Two targets compare as equal if brokers treat them as one.
 *
 * @param parts the user comes first; a part without a name is the default
 */
record QuotaTarget(List<Entity> parts) implements Comparable<QuotaTarget> {
    static final List<String> TYPES = List.of("user", "client-id", "ip");

    QuotaTarget {
        parts = parts.stream()
                .sorted(Comparator.comparingInt(part -> TYPES.indexOf(part.entityType())))
                .toList();
    }

    @Override
    public int compareTo(QuotaTarget other) {
        return toString().compareTo(other.toString());
    }

    @Override
    public String toString() {
        return parts.stream().map(QuotaTarget::describe).collect(Collectors.joining(", "));
    }

    private static String describe(Entity part) {
        String name = part.entityName();
        if (name == null) {
            return "default-" + part.entityType();
        }
        IpAddress address = part.entityType().equals("ip") ? IpAddress.parse(name) : null;
        return part.entityType() + " " + Json.line(address == null ? name : address.toString());
    }
}
