package io.flotilla.console.access;

import io.flotilla.console.web.Links;
import io.flotilla.console.web.Refusal;
import io.flotilla.console.web.Visit;
import io.flotilla.wire.message.AlterClientQuotasRequest.Entity;
import io.flotilla.wire.text.Amounts;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Whom a quota limits, and in what. A form names each part of the entity by a field such as {@code user}, or by {@code default=user}.
 *
 * @param entity its parts, in the order of {@link #TYPES}; one without a name is the default
 * @param key such as {@code producer_byte_rate}
 */
public record Quota(List<Entity> entity, String key) {
    static final List<String> TYPES = List.of("user", "client-id", "ip");

    /** Reads the form. */
    static Quota enteredIn(Visit visit) {
        return read(visit, visit::name);
    }

    /** Reads a {@link #query}. */
    static Quota linkedBy(Visit visit) {
        return read(visit, visit::text);
    }

    private static Quota read(Visit visit, UnaryOperator<String> field) {
        List<Entity> entity = new ArrayList<>();
        for (String type : TYPES) {
            String name = field.apply(type);
            boolean isDefault = visit.texts("default").contains(type);
            if (isDefault && !name.isEmpty()) {
                throw Refusal.badInput("Name one " + words(type) + " or tick its default, not both.");
            }
            if (isDefault || !name.isEmpty()) {
                entity.add(new Entity(type, isDefault ? null : name));
            }
        }
        if (entity.isEmpty()) {
            throw Refusal.badInput("Name whom the quota limits: a user, a client id, both, or an IP address.");
        }
        return new Quota(entity, visit.text("key"));
    }

    /** Returns a text such as {@code user alice, default client id}. */
    public String whom() {
        return entity.stream()
                .map(part -> part.entityName() == null
                        ? "default " + words(part.entityType())
                        : words(part.entityType()) + " " + part.entityName())
                .collect(Collectors.joining(", "));
    }

    /** Returns what the user types to confirm a deletion. */
    String name() {
        return Objects.requireNonNullElse(entity.get(0).entityName(), "default");
    }

    public String query() {
        return entity.stream()
                .map(part -> part.entityName() == null
                        ? "default=" + part.entityType()
                        : part.entityType() + "=" + Links.encode(part.entityName()))
                .collect(Collectors.joining("&", "?", "&key=" + Links.encode(key)));
    }

    /** Writes a value with this quota's unit. */
    String limit(double value) {
        if (key.endsWith("_byte_rate")) {
            return Amounts.bytes((long) value) + "/s";
        }
        return BigDecimal.valueOf(value).stripTrailingZeros().toPlainString() + (key.endsWith("_rate") ? "/s" : " %");
    }

    private static String words(String type) {
        return type.equals("ip") ? "IP address" : type.replace('-', ' ');
    }
}
