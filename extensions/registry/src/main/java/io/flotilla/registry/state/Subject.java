package io.flotilla.registry.state;

/**
 * A subject's name in its context. With an empty name it stands for the context itself, which has settings too.
 *
 * @param context starts with a dot
 */
public record Subject(String context, String name) implements Comparable<Subject> {
    public static final String DEFAULT_CONTEXT = ".";

    /** The default context, whose settings are the global ones. */
    public static final Subject GLOBAL = new Subject(DEFAULT_CONTEXT, "");

    /** Reads {@code :.context:name}, or a name in the given context. */
    public static Subject parse(String text, String context) {
        if (!text.startsWith(":.")) {
            return new Subject(context, text);
        }
        int end = text.indexOf(':', 1);
        return end < 0
                ? new Subject(text.substring(1), "")
                : new Subject(text.substring(1, end), text.substring(end + 1));
    }

    public static Subject parse(String text) {
        return parse(text, DEFAULT_CONTEXT);
    }

    public boolean isContext() {
        return name.isEmpty();
    }

    public Subject ofContext() {
        return new Subject(context, "");
    }

    @Override
    public int compareTo(Subject other) {
        int order = context.compareTo(other.context);
        return order != 0 ? order : name.compareTo(other.name);
    }

    /** The name in the API and in records, which {@link #parse} reads. */
    @Override
    public String toString() {
        return context.equals(DEFAULT_CONTEXT) && !name.startsWith(":.") ? name : ":" + context + ":" + name;
    }
}
