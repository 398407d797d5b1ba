package io.flotilla.console.schemas;

import io.flotilla.broker.security.acl.Operation;
import io.flotilla.console.web.Formats;
import io.flotilla.console.web.Refusal;
import io.flotilla.console.web.Visit;
import io.flotilla.schemas.client.RegistryClient;
import io.flotilla.schemas.client.SubjectDecoder;
import io.flotilla.schemas.model.InvalidDataException;
import io.flotilla.schemas.model.InvalidSchemaException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The subjects that a request picks for keys and values that name no schema. Picking one takes the same rights as its page. The
 * session keeps the schemas. For one thread.
 */
public final class ChosenSubjects {
    /** The parameters that hold the choice. */
    public static final List<String> PARAMETERS = List.of("keySubject", "keyMessage", "valueSubject", "valueMessage");

    /** The user can type any other. */
    private static final int MAX_OFFERED = 1_000;

    private final Visit visit;
    private final RegistryAccess registry;

    /** By whether they are for keys. A page keeps its schemas, even if the session drops them. */
    private final Map<Boolean, SubjectDecoder> loaded = new HashMap<>();

    private record Offered(List<String> subjects) {}

    ChosenSubjects(Visit visit, RegistryAccess registry) {
        this.visit = visit;
        this.registry = registry;
    }

    /** Whether there is a registry to pick from. */
    public boolean isOn() {
        return registry.isOn();
    }

    /** Returns subjects that the user may pick; none if the registry does not list them. It may wait for the registry. */
    public List<String> offered() {
        return visit.memory()
                .cached("subjects to pick", Offered.class, RegistryAccess.CACHE_LIFETIME, this::list)
                .subjects();
    }

    private Offered list() {
        try {
            return new Offered(registry.use(visit, Operation.DESCRIBE, client -> client.subjects(false)).stream()
                    .limit(MAX_OFFERED)
                    .toList());
        } catch (Refusal e) {
            return new Offered(List.of());
        }
    }

    /** Returns the Protobuf messages of the picked subject, if any. */
    public List<String> messages(boolean isKey) {
        SubjectDecoder decoder = loaded.get(isKey);
        return decoder == null ? List.of() : decoder.messages();
    }

    /** Fetches the picked schemas now, so that the wait does not count as time to read. Throws a {@link Refusal} if it cannot. */
    public void load() {
        load(true, "key");
        load(false, "value");
    }

    /** Returns null if the request picks none, and before {@link #load}. */
    @Nullable
    SubjectDecoder decoder(boolean isKey) {
        return loaded.get(isKey);
    }

    private void load(boolean isKey, String part) {
        String subject = visit.text(part + "Subject").strip();
        String message = visit.text(part + "Message");
        if (!subject.isEmpty()) {
            loaded.put(
                    isKey,
                    visit.memory()
                            .cached(
                                    "subject " + subject + "\n" + message,
                                    SubjectDecoder.class,
                                    RegistryAccess.CACHE_LIFETIME,
                                    () -> fetch(subject, message)));
        }
    }

    private SubjectDecoder fetch(String subject, String message) {
        if (!isOn()) {
            throw Refusal.badInput("This broker has no schema registry, so it cannot decode by a subject.");
        }
        return registry.use(
                        visit, Operation.DESCRIBE, client -> RegistryClient.find(() -> fetch(client, subject, message)))
                .orElseThrow(() -> Refusal.badInput("The registry has no subject '" + subject
                        + "'. Pick another, or register the schema under Schemas."));
    }

    private static SubjectDecoder fetch(RegistryClient client, String subject, String message) {
        try {
            return SubjectDecoder.load(client, subject, message.isEmpty() ? null : message, RegistryAccess.LIMITS);
        } catch (InvalidSchemaException | InvalidDataException e) {
            throw Refusal.badInput(Formats.sentence("Cannot decode by " + subject + ": " + e.getMessage()));
        }
    }
}
