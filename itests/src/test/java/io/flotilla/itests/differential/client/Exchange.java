package io.flotilla.itests.differential.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * A request and its answer, in the form that is compared.
 *
 * @param connection the connection's name
 * @param conditions what the step said about the request, for the table of allowed differences
 * @param response an object, or a text if the broker closed the connection or did not answer
 */
public record Exchange(
        ApiKeys api, short version, String connection, Set<String> conditions, JsonNode request, JsonNode response) {
    public String describeRequest() {
        return "%s v%d on %s %s%s"
                .formatted(api.name, version, connection, request, conditions.isEmpty() ? "" : " " + conditions);
    }
}
