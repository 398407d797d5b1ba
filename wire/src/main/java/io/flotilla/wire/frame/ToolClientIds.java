package io.flotilla.wire.frame;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The client ids of Flotilla's own tools. Any client may claim one, so they grant no rights. */
@NullMarked
public final class ToolClientIds {
    public static final String COMMANDS = "flotilla-cli";
    public static final String CONSOLE = "flotilla-console";

    /** A command that reads records only to describe a topic or a group. */
    public static final String SAMPLER = "flotilla-sampler";

    private ToolClientIds() {}

    /** Whether the client only inspects topics, and so does not count as one of their users. */
    public static boolean isObserver(@Nullable String clientId) {
        return CONSOLE.equals(clientId) || SAMPLER.equals(clientId);
    }
}
