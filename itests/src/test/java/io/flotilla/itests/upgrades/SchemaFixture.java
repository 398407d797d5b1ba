package io.flotilla.itests.upgrades;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.schemas.RegistryAt;
import io.flotilla.testing.FreePorts;
import java.util.Map;

/**
 * What the registry holds from format version 5 on: an Avro schema, a Protobuf schema with an edition, and the id of a deleted schema.
 * Change nothing here that an old fixture would contradict.
 */
final class SchemaFixture {
    static final int SINCE_FORMAT = 5;

    /** The fixture's cluster has mirrors, so its registry starts beyond the ids that their source may have issued. */
    private static final int SKIPS_IDS_SINCE_FORMAT = 8;

    private static final Map<String, String> EDITION = Map.of(
            "schemaType", "PROTOBUF",
            "schema", "edition = '2023'; message Order { int32 id = 1 [features.field_presence = IMPLICIT]; }");

    private final RegistryAt registry = new RegistryAt(FreePorts.one());

    Map<String, String> properties() {
        return Map.of("schema.registry.listener", registry.address());
    }

    void write() throws Exception {
        registry.register("avro", "Job").orFail();
        registry.send("POST", "/subjects/edition/versions", EDITION).orFail();
        registry.register("deleted", "Gone").orFail();
        registry.delete("deleted").orFail();
    }

    /** Also registers a schema. */
    void assertWhole(int formatVersion) throws Exception {
        int firstId = formatVersion < SKIPS_IDS_SINCE_FORMAT
                ? 1
                : registry.get("/subjects/avro/versions/1").orFail().get("id").asInt();
        assertThat(registry.get("/schemas/ids/" + firstId)
                        .orFail()
                        .get("schema")
                        .asText())
                .isEqualTo(RegistryAt.schema("Job"));
        // The stored text is spelled differently, so the registry must parse it to find it.
        assertThat(registry.send("POST", "/subjects/edition", EDITION)
                        .orFail()
                        .get("id")
                        .asInt())
                .isEqualTo(firstId + 1);
        assertThat(registry.register("new", "New").orFail().get("id").asInt()).isGreaterThan(firstId + 2);
    }
}
