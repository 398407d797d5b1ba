package io.flotilla.registry.api;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.registry.rules.Configs;
import io.flotilla.registry.rules.Modes;
import io.flotilla.registry.rules.Registration;
import io.flotilla.registry.state.Json;
import io.flotilla.registry.state.Mode;
import io.flotilla.registry.state.RegistryException.Code;
import io.flotilla.registry.state.RegistryState;
import io.flotilla.registry.state.Subject;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** The routes under {@code /config}, {@code /mode} and {@code /reserved-ids}. Without a subject, they concern the context. */
record SettingRoutes(Backend backend) {
    void addTo(Routes routes) {
        routes.add("PUT /reserved-ids", Routes.Needs.STATE, this::reserveIds);
        for (String scope : List.of("", "/{subject}")) {
            routes.get("/config" + scope, SettingRoutes::config);
            routes.add("PUT /config" + scope, Routes.Needs.STATE, this::putConfig);
            routes.add("DELETE /config" + scope, Routes.Needs.STATE, (call, state) -> {
                Subject subject = changeable(call, state);
                return backend.change(call, subject, "delete config", edit -> Configs.delete(edit, subject));
            });
            routes.get("/mode" + scope, SettingRoutes::mode);
            routes.add("PUT /mode" + scope, Routes.Needs.STATE, this::putMode);
            routes.add("DELETE /mode" + scope, Routes.Needs.STATE, (call, state) -> {
                Subject subject = changeable(call, state);
                return backend.change(call, subject, "delete mode", edit -> json(Modes.delete(edit, subject)));
            });
        }
    }

    private static boolean inherits(Call call) {
        return call.flag("defaultToGlobal")
                || call.variable("subject").isEmpty()
                || call.scope().equals(Subject.GLOBAL);
    }

    private static Object config(Call call, RegistryState state) {
        Subject subject = call.scope();
        call.rights().requireRead(state, subject);
        ObjectNode config = inherits(call) ? state.config(subject) : state.ownConfig(subject);
        if (config == null) {
            throw Code.CONFIG_NOT_FOUND.because(
                    "Subject '" + subject + "' does not have subject-level compatibility configured");
        }
        return config;
    }

    private static Object mode(Call call, RegistryState state) {
        Subject subject = call.scope();
        call.rights().requireRead(state, subject);
        if (!inherits(call) && state.ownMode(subject) == null) {
            throw Code.MODE_NOT_FOUND.because("Subject '" + subject + "' does not have subject-level mode configured");
        }
        return json(state.mode(subject));
    }

    private CompletableFuture<?> putConfig(Call call, RegistryState state) {
        Subject subject = Call.checked(changeable(call, state));
        ObjectNode changes = Configs.checked(call.body());
        String detail = changes.properties().stream()
                .map(field -> field.getKey()
                        + (field.getValue().isObject()
                                ? ""
                                : "=" + field.getValue().asText()))
                .collect(Collectors.joining(", ", "set ", ""));
        return backend.change(call, subject, detail, edit -> Configs.update(edit, subject, changes, backend.capacity));
    }

    private CompletableFuture<?> putMode(Call call, RegistryState state) {
        Subject subject = Call.checked(changeable(call, state));
        String name = call.body().path("mode").asText("");
        Mode mode = Arrays.stream(Mode.values())
                .filter(known -> known.name().equalsIgnoreCase(name))
                .findFirst()
                .orElseThrow(() -> Code.INVALID_MODE.because(
                        "Invalid mode. Valid values are READWRITE, READONLY, READONLY_OVERRIDE and IMPORT."));
        return backend.change(
                call,
                subject,
                "set mode=" + mode,
                edit -> json(Modes.set(edit, subject, mode, call.flag("force"), backend.capacity)));
    }

    private CompletableFuture<?> reserveIds(Call call, RegistryState state) {
        Subject context = Call.checked(changeable(call, state));
        int id = Call.integer(call.body().path("maxId").asText()).orElse(-1);
        if (id < 0) {
            throw Code.UNPROCESSABLE.because("The field maxId must be a whole number from 0 to 2^31-1");
        }
        return backend.change(
                call,
                context,
                "reserve ids up to " + id,
                edit -> Json.object().put("maxId", Registration.reserveIds(edit, context.context(), id)));
    }

    private static Subject changeable(Call call, RegistryState state) {
        call.rights().require(Operation.ALTER_CONFIGS, state, call.scope());
        return call.scope();
    }

    private static ObjectNode json(Mode mode) {
        return Json.object().put("mode", mode.name());
    }
}
