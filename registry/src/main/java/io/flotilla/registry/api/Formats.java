package io.flotilla.registry.api;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flotilla.registry.rules.ParsedSchemas;
import io.flotilla.registry.state.Json;
import io.flotilla.registry.state.RegistryState;
import io.flotilla.registry.state.Version;
import io.flotilla.schemas.model.SchemaType;
import io.flotilla.schemas.protobuf.ProtobufSchema;

/** Writes versions as the API shows them. */
record Formats(ParsedSchemas parsed) {
    /** The schema's text, in the {@code format} that the call asks for if its type has that. */
    String text(Call call, RegistryState state, Version version) {
        return call.text("format").equalsIgnoreCase("serialized")
                        && version.content().type().equals(SchemaType.PROTOBUF.name())
                        && parsed.of(state, version) instanceof ProtobufSchema protobuf
                ? protobuf.serialized()
                : version.content().text();
    }

    /** The answer to a lookup by id. */
    ObjectNode schema(Call call, RegistryState state, Version version) {
        return call.takesNewFields() ? version(call, state, version) : addContent(Json.object(), call, state, version);
    }

    ObjectNode version(Call call, RegistryState state, Version version) {
        ObjectNode json = place(version).put("id", version.id());
        if (call.takesNewFields()) {
            json.put("guid", version.guid().toString())
                    .put("schemaType", version.content().type())
                    .put("deleted", version.deleted());
            if (version.timestamp() > 0) {
                json.put("ts", version.timestamp());
            }
        }
        return addContent(json, call, state, version);
    }

    static ObjectNode place(Version version) {
        return Json.object().put("subject", version.subject().toString()).put("version", version.number());
    }

    private ObjectNode addContent(ObjectNode json, Call call, RegistryState state, Version version) {
        return version.content().addTo(json).put("schema", text(call, state, version));
    }
}
