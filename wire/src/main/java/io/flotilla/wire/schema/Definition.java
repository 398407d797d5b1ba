package io.flotilla.wire.schema;

import java.util.List;
import java.util.Set;

/**
 * One message: what becomes one Java record.
 *
 * @param source the file it was read from, for documentation
 * @param apiKey the API's number, or -1 for kind {@code DATA}
 * @param flags what the line of an API says about its routing
 * @param flexible the flexible versions (KIP-482)
 * @param root the message's own fields, under the message's name
 * @param structs every nested struct, each once, in order of definition
 */
public record Definition(
        String source, Kind kind, int apiKey, Set<Flag> flags, Versions flexible, Struct root, List<Struct> structs) {

    /** What a message is used for. */
    public enum Kind {
        REQUEST,
        RESPONSE,
        DATA
    }

    /** Who may send an API's request, and who answers it. */
    public enum Flag {
        FOR_COMMANDS,
        ON_CONTROLLER
    }

    /** The name of a request's API, such as {@code Fetch}. */
    String apiName() {
        return name().replaceFirst("Request$", "");
    }

    public String name() {
        return root.name();
    }

    public Versions versions() {
        return root.versions();
    }
}
