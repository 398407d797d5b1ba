package io.flotilla.schemas.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.flotilla.schemas.model.SchemaType;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The calls of a registry's REST API. Each blocks, and fails with a {@link RegistryException}. It caches nothing. Thread-safe. */
public final class RegistryClient {
    /** Stands for a subject's newest version. */
    public static final int LATEST = -1;

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final List<String> CONTRACT = List.of("metadata", "ruleSet");
    private static final int MAX_MESSAGE_CHARS = 4_000;

    /** Registries that cut a list short send at least so many. */
    private static final int MIN_PAGE = 1_000;

    private static final int MAX_SUBJECTS = 1_000_000;

    private final Transport transport;

    /** The result of a check. A registry may give no reasons. */
    public record Verdict(boolean compatible, List<String> reasons) {}

    public RegistryClient(Transport transport) {
        this.transport = transport;
    }

    /** Returns the contexts, each with its leading dot. */
    public SortedSet<String> contexts() {
        SortedSet<String> contexts = new TreeSet<>(List.of(Subjects.DEFAULT_CONTEXT));
        find(() -> get("/contexts")).ifPresent(names -> names.forEach(name -> contexts.add(name.asText())));
        return contexts;
    }

    /** Returns the subjects of all contexts that the user may see. */
    public SortedSet<String> subjects(boolean withDeleted) {
        SortedSet<String> subjects = new TreeSet<>();
        String target = "/subjects?deleted=" + withDeleted;
        for (JsonNode page = list(target); ; page = list(target + "&offset=" + subjects.size())) {
            int before = subjects.size();
            page.forEach(name -> subjects.add(name.asText()));
            if (page.size() < MIN_PAGE || subjects.size() == before) {
                return subjects;
            }
            if (subjects.size() > MAX_SUBJECTS) {
                throw new RegistryException(0, "the schema registry has more than " + MAX_SUBJECTS + " subjects");
            }
        }
    }

    public SortedSet<Integer> versions(String subject, boolean withDeleted) {
        SortedSet<Integer> versions = new TreeSet<>();
        list(path(subject) + "/versions?deleted=" + withDeleted).forEach(version -> versions.add(version.asInt()));
        return versions;
    }

    /** Returns the {@link #LATEST} version, or one by its number, even if that is soft-deleted. */
    public SchemaVersion version(String subject, int version) {
        JsonNode found = get(path(subject) + "/versions/" + (version == LATEST ? "latest" : version + "?deleted=true"));
        return new SchemaVersion(subject, number(found, "version"), number(found, "id"), schema(found));
    }

    /** Returns a version's id, whatever the type of its schema. */
    int idOf(String subject, int version) {
        return number(get(path(subject) + "/versions/" + version + "?deleted=true"), "id");
    }

    /** Returns a schema by its id. The subject, which may be empty, decides the context and is preferred among the schema's subjects. */
    public SchemaVersion byId(int id, String subject) {
        String path = "/schemas/ids/" + id;
        String query = subject.isEmpty() ? "" : "?subject=" + encode(subject);
        Optional<JsonNode> found = subject.isEmpty() ? Optional.empty() : find(() -> get(path + query));
        // Some registries take the subject as a filter, but a topic may hold schemas of any subject.
        String context = Subjects.in(Subjects.context(subject), "");
        String scope = found.isPresent() ? query : context.isEmpty() ? "" : "?subject=" + encode(context);
        return named(id, schema(found.orElseGet(() -> get(path + scope))), scope, subject);
    }

    /** Like {@link #byId}; a GUID belongs to no context. */
    public SchemaVersion byGuid(UUID guid, String subject) {
        SchemaText schema = schema(get("/schemas/guids/" + guid));
        JsonNode first = optional("/schemas/guids/" + guid + "/ids").path(0);
        if (!first.has("id")) {
            return new SchemaVersion(null, 0, -1, schema);
        }
        String context = Subjects.in(first.path("context").asText(Subjects.DEFAULT_CONTEXT), "");
        return named(number(first, "id"), schema, context.isEmpty() ? "" : "?subject=" + encode(context), subject);
    }

    private SchemaVersion named(int id, SchemaText schema, String scope, String preferred) {
        JsonNode uses =
                optional("/schemas/ids/" + id + "/versions" + scope + (scope.isEmpty() ? "?" : "&") + "deleted=true");
        JsonNode best = uses.path(0);
        for (JsonNode use : uses) {
            best = use.path("subject").asText().equals(preferred) ? use : best;
        }
        return new SchemaVersion(
                best.path("subject").textValue(), best.path("version").asInt(), id, schema);
    }

    /** Registers a schema, unless the subject has it already, and returns its version. */
    public SchemaVersion register(String subject, SchemaText schema, boolean normalize) {
        JsonNode registered = call("POST", path(subject) + "/versions?normalize=" + normalize, body(schema));
        JsonNode known = registered.has("version")
                ? registered
                : call("POST", path(subject) + "?normalize=" + normalize, body(schema));
        return new SchemaVersion(subject, number(known, "version"), number(registered, "id"), schema);
    }

    /** Registers a schema with a given id and version, in mode IMPORT. Returns the id that the registry reports. */
    int registerAs(String subject, SchemaVersion copy) {
        ObjectNode body = body(copy.schema()).put("id", copy.id()).put("version", copy.version());
        return number(call("POST", path(subject) + "/versions", body), "id");
    }

    /**
     * Makes new ids start above this one; an import can still use the lower ones. Other registries, and Flotilla 0.3.0, answer 404.
     *
     * @param context with its leading dot
     */
    public void reserveIds(String context, int throughId) {
        String prefix = context.equals(Subjects.DEFAULT_CONTEXT) ? "" : "/contexts/" + encode(context);
        call("PUT", prefix + "/reserved-ids", JSON.createObjectNode().put("maxId", throughId));
    }

    /** Says whether the subject's compatibility level would admit a schema. Changes nothing. */
    public Verdict check(String subject, SchemaText schema, boolean normalize) {
        JsonNode verdict = call(
                "POST",
                "/compatibility" + path(subject) + "/versions?verbose=true&normalize=" + normalize,
                body(schema));
        List<String> reasons = new ArrayList<>();
        verdict.path("messages").forEach(message -> sentence(message.asText()).ifPresent(reasons::add));
        return new Verdict(verdict.path("is_compatible").asBoolean(), reasons);
    }

    /** The API wraps each reason in braces, and adds entries that repeat the old schema and the settings. */
    private static Optional<String> sentence(String message) {
        if (message.startsWith("{oldSchema:") || message.startsWith("{validateFields:")) {
            return Optional.empty();
        }
        return Optional.of(
                message.replaceFirst("(?s)^\\{errorType:.*?description:['\"](.*?)['\"]?(, additionalInfo:.*)?}$", "$1")
                        .replaceFirst("^\\{oldSchemaVersion: (\\d+)}$", "The old schema is version $1"));
    }

    /** Deletes a version, or with null the whole subject. */
    public void delete(String subject, @Nullable Integer version, boolean permanent) {
        call(
                "DELETE",
                path(subject) + (version == null ? "" : "/versions/" + version) + "?permanent=" + permanent,
                null);
    }

    /** Returns the compatibility level in effect for a subject, or with an empty name for the registry. */
    public String compatibility(String subject) {
        return effective("/config", subject).path("compatibilityLevel").asText("BACKWARD");
    }

    /** Sets a level, or with null removes the setting. */
    public void setCompatibility(String subject, @Nullable String level) {
        set(setting("/config", subject), "compatibility", level);
    }

    /** Returns the mode in effect for a subject, or with an empty name for the registry. */
    public String mode(String subject) {
        return effective("/mode", subject).path("mode").asText();
    }

    /** Returns the mode that is set for exactly this subject or context. */
    Optional<String> ownMode(String subject) {
        return find(() -> get(setting("/mode", subject)).path("mode").asText());
    }

    /**
     * Sets a mode, or with null removes the setting.
     *
     * @param force allows IMPORT although there are schemas
     */
    public void setMode(String subject, @Nullable String mode, boolean force) {
        set(setting("/mode", subject) + (force ? "?force=true" : ""), "mode", mode);
    }

    /** Returns all that is configured for exactly this subject or context, in the form that {@link #setConfig} takes. */
    Optional<ObjectNode> ownConfig(String subject) {
        return find(() -> get(setting("/config", subject)))
                .filter(JsonNode::isObject)
                .map(found -> {
                    ObjectNode config = (ObjectNode) found;
                    JsonNode level = config.remove("compatibilityLevel");
                    return level == null ? config : config.put("compatibility", level.asText());
                });
    }

    void setConfig(String subject, ObjectNode config) {
        call("PUT", setting("/config", subject), config);
    }

    /** Returns the result of a call, or nothing if the registry does not have what it asks for. */
    public static <T> Optional<T> find(Supplier<T> call) {
        try {
            return Optional.of(call.get());
        } catch (RegistryException e) {
            if (e.isNotFound()) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private JsonNode effective(String path, String subject) {
        return find(() -> get(setting(path, subject) + "?defaultToGlobal=true")).orElseGet(() -> get(path));
    }

    private void set(String target, String field, @Nullable String value) {
        if (value == null) {
            call("DELETE", target, null);
        } else {
            call("PUT", target, JSON.createObjectNode().put(field, value));
        }
    }

    /** For details that older registries lack, or that the user may not see. */
    private JsonNode optional(String target) {
        try {
            return get(target);
        } catch (RegistryException e) {
            if (e.isOutage()) {
                throw e;
            }
            return JSON.missingNode();
        }
    }

    private JsonNode list(String target) {
        JsonNode list = get(target);
        if (!list.isArray()) {
            throw malformed("is not a list");
        }
        return list;
    }

    private JsonNode get(String target) {
        return call("GET", target, null);
    }

    private JsonNode call(String method, String target, @Nullable JsonNode body) {
        Transport.Reply reply = transport.send(method, target, body == null ? null : body.toString());
        JsonNode answer;
        try {
            answer = JSON.readTree(reply.body());
        } catch (JsonProcessingException e) {
            answer = JSON.missingNode();
        }
        if (reply.status() / 100 != 2) {
            throw refusal(
                    reply.status(),
                    answer.path("error_code").asInt(),
                    answer.path("message").asText());
        }
        if (answer.isMissingNode() && !method.equals("DELETE")) {
            throw malformed("is not JSON");
        }
        return answer;
    }

    private static RegistryException refusal(int status, int errorCode, String message) {
        if (status / 100 == 3) {
            return new RegistryException(
                    status, "the schema registry redirects to another address; use that one instead");
        }
        String text = message.length() > MAX_MESSAGE_CHARS ? message.substring(0, MAX_MESSAGE_CHARS) + "..." : message;
        if (status == 401) {
            return new RegistryException(
                    status, "the schema registry needs a valid login" + (text.isEmpty() ? "" : ": " + text));
        }
        return new RegistryException(
                status, errorCode, text.isEmpty() ? "the schema registry answered with HTTP status " + status : text);
    }

    private static RegistryException malformed(String how) {
        return new RegistryException(0, "the response " + how + "; check that the URL is a schema registry's");
    }

    private static int number(JsonNode object, String field) {
        if (!object.path(field).isInt()) {
            throw malformed("has no " + field);
        }
        return object.path(field).asInt();
    }

    private static SchemaText schema(JsonNode found) {
        String type = found.path("schemaType").asText("AVRO");
        if (!found.path("schema").isTextual()) {
            throw malformed("has no Avro, Protobuf or JSON schema");
        }
        if (!type.matches("AVRO|PROTOBUF|JSON")) {
            throw refusal(
                    422, RegistryException.INVALID_SCHEMA, "the schema is not Avro, Protobuf or JSON, but " + type);
        }
        List<SchemaText.Reference> references = new ArrayList<>();
        for (JsonNode reference : found.path("references")) {
            references.add(new SchemaText.Reference(
                    reference.path("name").asText(), reference.path("subject").asText(), number(reference, "version")));
        }
        Map<String, String> contract = new TreeMap<>();
        CONTRACT.stream()
                .filter(found::hasNonNull)
                .forEach(field -> contract.put(field, found.path(field).toString()));
        return new SchemaText(SchemaType.valueOf(type), found.path("schema").asText(), references, contract);
    }

    private static ObjectNode body(SchemaText schema) {
        ObjectNode body =
                JSON.createObjectNode().put("schemaType", schema.type().name()).put("schema", schema.text());
        for (SchemaText.Reference reference : schema.references()) {
            body.withArrayProperty("references")
                    .addObject()
                    .put("name", reference.name())
                    .put("subject", reference.subject())
                    .put("version", reference.version());
        }
        schema.contract().forEach((field, json) -> body.putRawValue(field, new RawValue(json)));
        return body;
    }

    private static String path(String subject) {
        return "/subjects/" + encode(subject);
    }

    private static String setting(String path, String subject) {
        return subject.isEmpty() ? path : path + "/" + encode(subject);
    }

    private static String encode(String text) {
        // Servers would read dots alone as steps in the path.
        return text.matches("\\.+")
                ? text.replace(".", "%2E")
                : URLEncoder.encode(text, UTF_8).replace("+", "%20");
    }
}
