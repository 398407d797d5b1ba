package io.flotilla.registry.api;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flotilla.registry.rules.ParsedSchemas;
import io.flotilla.registry.state.Json;
import io.flotilla.registry.state.RegistryException.Code;
import io.flotilla.registry.state.RegistryState;
import io.flotilla.registry.state.Version;
import io.flotilla.schemas.avro.AvroSchema;
import io.flotilla.schemas.model.InvalidSchemaException;
import io.flotilla.schemas.model.SchemaType;
import io.flotilla.schemas.protobuf.ProtobufSchema;

/** Writes versions as the API shows them. */
record Formats(ParsedSchemas parsed) {
    /** The schema's text, in the {@code format} that the call asks for if its type has that. With a format, it needs a parser's thread. */
    String text(Call call, RegistryState state, Version version) {
        String format = call.text("format");
        String type = version.content().type();
        if (format.equalsIgnoreCase("serialized") && type.equals(SchemaType.PROTOBUF.name())) {
            return ((ProtobufSchema) parsed.of(state, version)).serialized();
        }
        if (format.equalsIgnoreCase("resolved") && type.equals(SchemaType.AVRO.name())) {
            parsed.referenced(state, version).forEach(part -> call.rights().requireRead(state, part.key()));
            try {
                return ((AvroSchema) parsed.of(state, version)).resolved();
            } catch (InvalidSchemaException e) {
                throw Code.INVALID_SCHEMA.because("Cannot resolve the schema: " + e.getMessage());
            }
        }
        return version.content().text();
    }

    /** The answer to a lookup by id. */
    ObjectNode schema(Call call, RegistryState state, Version version) {
        ObjectNode json = call.takesNewFields()
                ? stored(call, version)
                : version.content().addTo(Json.object());
        return json.put("schema", text(call, state, version));
    }

    ObjectNode version(Call call, RegistryState state, Version version) {
        return stored(call, version).put("schema", text(call, state, version));
    }

    /** The same without a format, so it parses nothing. */
    static ObjectNode stored(Call call, Version version) {
        ObjectNode json = place(version).put("id", version.id());
        if (call.takesNewFields()) {
            json.put("guid", version.guid().toString())
                    .put("schemaType", version.content().type())
                    .put("deleted", version.deleted());
            if (version.timestamp() > 0) {
                json.put("ts", version.timestamp());
            }
        }
        return version.content().addTo(json);
    }

    static ObjectNode place(Version version) {
        return Json.object().put("subject", version.subject().toString()).put("version", version.number());
    }
}
