package io.flotilla.itests.differential.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BinaryNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.Utils;

/** Turns messages into JSON that is equal for brokers that behave alike: ids become roles, and times and placement placeholders. */
final class Normalizer {
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
    /** The clock's readings since 2020. Steps use earlier timestamps, or later ones than 2096, which are compared. */
    private static final long CLOCK_FROM_MS = 1_600_000_000_000L;

    private static final long CLOCK_TO_MS = 4_000_000_000_000L;
    private static final Set<String> LEADER_EPOCHS =
            Set.of("leaderEpoch", "currentLeaderEpoch", "partitionLeaderEpoch");
    private static final Pattern ANY_GUEST = Pattern.compile("guest\\d");
    private static final Pattern RANDOM_UUID = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");
    private static final ClassValue<Method> CONVERTERS = new ClassValue<>() {
        @Override
        protected Method computeValue(Class<?> type) {
            try {
                return Class.forName(type.getName() + "JsonConverter")
                        .getMethod("write", type, short.class, boolean.class);
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException(e);
            }
        }
    };

    private final String prefix;
    private final String guest;
    private final Endpoint endpoint;
    private final Map<String, String> textRoles = new LinkedHashMap<>();
    private final Map<Long, String> producerRoles = new HashMap<>();

    Normalizer(String prefix, String guest, Endpoint endpoint) {
        this.prefix = prefix;
        this.guest = guest;
        this.endpoint = endpoint;
    }

    void role(Object id, String role) {
        if (id instanceof Long producerId) {
            producerRoles.put(producerId, "<" + role + ">");
        } else if (id != null && !id.toString().isEmpty() && !id.equals(Uuid.ZERO_UUID)) {
            textRoles.put(id.toString(), "<" + role + ">");
        }
    }

    JsonNode request(ApiMessage message, short version) {
        return normalize("", json(message, version, false));
    }

    JsonNode response(ApiMessage message, short version) {
        JsonNode json = json(message, version, true);
        // Kafka's converters write every field of records as empty.
        Iterator<BaseRecords> records = fetched(message).iterator();
        for (JsonNode partition : json.findParents("records")) {
            if (records.hasNext() && records.next() instanceof MemoryRecords batches) {
                ((ObjectNode) partition).put("records", Utils.toArray(batches.buffer()));
            }
        }
        return normalize("", json);
    }

    private static Stream<BaseRecords> fetched(ApiMessage response) {
        if (response instanceof FetchResponseData fetch) {
            return fetch.responses().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .map(partition -> partition.records());
        }
        return response instanceof ShareFetchResponseData fetch
                ? fetch.responses().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .map(partition -> partition.records())
                : Stream.empty();
    }

    private static JsonNode json(ApiMessage message, short version, boolean withRecords) {
        try {
            return (JsonNode) CONVERTERS.get(message.getClass()).invoke(null, message, version, withRecords);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private JsonNode normalize(String field, JsonNode node) {
        if (node.isObject()) {
            ObjectNode object = JSON.objectNode();
            node.properties().forEach(child -> object.set(child.getKey(), normalize(child.getKey(), child.getValue())));
            return object;
        } else if (node.isArray()) {
            ArrayNode array = JSON.arrayNode();
            for (JsonNode element : node) {
                if (!isForeign(element)) {
                    array.add(normalize(field, element));
                }
            }
            return array;
        } else if (node instanceof BinaryNode binary) {
            return field.equals("records")
                    ? normalize("batches", Batches.toJson(binary.binaryValue()))
                    : text(field, new String(binary.binaryValue(), StandardCharsets.ISO_8859_1));
        } else if (node.isTextual()) {
            return text(field, node.textValue());
        }
        return node.isIntegralNumber() ? number(field, node) : node;
    }

    /** Whether a listing's element belongs to another sequence. */
    private boolean isForeign(JsonNode element) {
        for (JsonNode value : element) {
            if (value.isTextual() && isForeign(value.textValue())) {
                return true;
            }
        }
        for (JsonNode part : element.path("entity")) {
            if (isForeign(part)) {
                return true;
            }
        }
        return element.isTextual() && isForeign(element.textValue());
    }

    private boolean isForeign(String text) {
        // Brokers create this topic when any sequence first needs it.
        return text.equals("__share_group_state")
                || (!text.contains(prefix)
                        && text.contains("zq")
                        && Prefixes.ANY.matcher(text).find())
                || (!text.contains(guest)
                        && text.contains("guest")
                        && ANY_GUEST.matcher(text).find());
    }

    private JsonNode text(String field, String value) {
        String text = value;
        for (Map.Entry<String, String> role : textRoles.entrySet()) {
            text = text.replace(role.getKey(), role.getValue());
        }
        if (text.equals(Uuid.ZERO_UUID.toString())) {
            return TextNode.valueOf("<zero>");
        }
        text = text.replace(prefix, "~").replace(guest, "guest");
        if (text.length() == 22 && (field.endsWith("Id") || field.equals("id")) && text.matches("[\\w-]+")) {
            return TextNode.valueOf("<id>");
        }
        return TextNode.valueOf(
                text.length() < 36 ? text : RANDOM_UUID.matcher(text).replaceAll("<id>"));
    }

    private JsonNode number(String field, JsonNode node) {
        long value = node.longValue();
        if (field.equals("errorCode") || field.endsWith("ErrorCode")) {
            Errors error = Errors.forCode((short) value);
            return error.code() == value ? TextNode.valueOf(error.name()) : node;
        } else if (field.endsWith("roducerId") && value >= 0) {
            return TextNode.valueOf(producerRoles.getOrDefault(value, "<id>"));
        } else if (LEADER_EPOCHS.contains(field) && value >= 0) {
            return value < endpoint.firstLeaderEpoch()
                    ? TextNode.valueOf("<earlier>")
                    : IntNode.valueOf((int) value - endpoint.firstLeaderEpoch());
        } else if (field.equals("finalizedFeaturesEpoch") && value >= 0) {
            return TextNode.valueOf("<id>");
        } else if (field.equals("port") && (value == endpoint.port() || value == endpoint.saslPort())) {
            return TextNode.valueOf(value == endpoint.port() ? "<port>" : "<SASL port>");
        } else if (value > CLOCK_FROM_MS && value < CLOCK_TO_MS) {
            return TextNode.valueOf("<time>");
        }
        return node;
    }
}
