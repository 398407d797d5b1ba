package io.flotilla.schemas.client;

/** Names of subjects. Outside the default context {@code .}, a name is qualified: {@code :.context:subject}. */
public final class Subjects {
    public static final String DEFAULT_CONTEXT = ".";

    private Subjects() {}

    /** Returns the subject that serializers use by default. */
    public static String of(String topic, boolean key) {
        return topic + (key ? "-key" : "-value");
    }

    /** Returns a subject's context, with its leading dot. */
    public static String context(String subject) {
        int end = subject.indexOf(':', 1);
        return subject.startsWith(":.") && end > 0 ? subject.substring(1, end) : DEFAULT_CONTEXT;
    }

    /** Puts a name into a context, unless it names one. The empty name stands for the context itself. */
    public static String in(String context, String name) {
        String dotted = context.startsWith(".") ? context : "." + context;
        return name.startsWith(":.") || dotted.equals(DEFAULT_CONTEXT) ? name : ":" + dotted + ":" + name;
    }
}
