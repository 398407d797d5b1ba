package io.flotilla.registry.api;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.registry.rules.Deletions;
import io.flotilla.registry.state.Json;
import io.flotilla.registry.state.RegistryState;
import io.flotilla.registry.state.Subject;
import java.util.List;
import java.util.Objects;

/** The routes about the server itself, and its contexts. */
final class ServerRoutes {
    private ServerRoutes() {}

    static void addTo(Routes routes, Backend backend) {
        String version =
                Objects.requireNonNullElse(ServerRoutes.class.getPackage().getImplementationVersion(), "unknown");
        routes.query("GET /", Routes.Needs.NOTHING, (call, state) -> Json.object());
        routes.query("POST /", Routes.Needs.NOTHING, (call, state) -> Json.object());
        routes.query("GET /schemas/types", Routes.Needs.NOTHING, (call, state) -> List.of("JSON", "PROTOBUF", "AVRO"));
        routes.query(
                "GET /v1/metadata/version",
                Routes.Needs.NOTHING,
                (call, state) -> Json.object().put("version", version).put("commitId", "unknown"));
        routes.query(
                "GET /v1/metadata/id",
                Routes.Needs.NOTHING,
                (call, state) -> clusterIds(backend.core.image().clusterId()));
        routes.query("GET /exporters", Routes.Needs.NOTHING, (call, state) -> List.of());
        routes.get("/contexts", ServerRoutes::contexts);
        routes.add("DELETE /contexts/{context}", Routes.Needs.STATE, (call, state) -> {
            Subject context = new Subject(Call.contextNamed(call.variable("context")), "");
            call.rights().requireOnCluster(Operation.ALTER_CONFIGS);
            return backend.change(call, context, "delete context", edit -> Deletions.context(edit, context))
                    .thenApply(deleted -> new Routes.Verbatim(204, ""));
        });
    }

    private static Object clusterIds(String clusterId) {
        ObjectNode ids = Json.object().put("id", clusterId);
        ObjectNode scope = ids.putObject("scope");
        scope.putArray("path");
        scope.putObject("clusters").put("kafka-cluster", clusterId).put("schema-registry-cluster", "schema-registry");
        return ids;
    }

    private static Object contexts(Call call, RegistryState state) {
        boolean seesAll = call.rights().permissions().hasOnCluster(Operation.DESCRIBE);
        return call.page(state.contexts().stream()
                .filter(context -> context.startsWith(call.text("contextPrefix")))
                .filter(context -> seesAll
                        || context.equals(Subject.DEFAULT_CONTEXT)
                        || state.subjectsIn(context)
                                .anyMatch(subject -> call.rights().mayRead(state, subject))));
    }
}
