package io.flotilla.broker.config.read;

import java.io.IOException;
import java.io.StreamTokenizer;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * The value of {@code sasl.jaas.config}, read as data: the name of a login module only selects a mechanism, and no class is loaded.
 *
 * @param mechanismPrefix what the names of the module's mechanisms start with
 * @param users the passwords from the options {@code user_NAME}, by name
 * @param options the other options, such as a client's {@code username} and {@code password}
 */
@NullMarked
public record JaasEntry(String mechanismPrefix, Map<String, Secret> users, Map<String, Secret> options) {
    static final String KERBEROS_MODULE = "com.sun.security.auth.module.Krb5LoginModule";

    private static final String USER = "user_";
    private static final List<String> FLAGS = List.of("required", "requisite", "sufficient", "optional");
    private static final Map<String, String> MODULES = Map.of(
            "org.apache.kafka.common.security.plain.PlainLoginModule",
            "PLAIN",
            "org.apache.kafka.common.security.scram.ScramLoginModule",
            "SCRAM-",
            "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule",
            "OAUTHBEARER",
            KERBEROS_MODULE,
            "GSSAPI");

    /**
     * Parses {@code Module flag name="value" ...;}.
     *
     * @throws IllegalArgumentException with a message that quotes nothing of the text
     */
    public static JaasEntry parse(String text) {
        try {
            return parse(tokenizer(text));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns an option's value as an entry writes it. */
    public static String quoted(String text) {
        return '"'
                + text.replace("\\", "\\\\")
                        .replace("\"", "\\\"")
                        .replace("\n", "\\n")
                        .replace("\r", "\\r")
                + '"';
    }

    /** Whether the module implements this SASL mechanism. */
    public boolean isFor(String mechanism) {
        return mechanism.startsWith(mechanismPrefix);
    }

    /** Returns the options as text, secrets included. */
    public Map<String, String> revealOptions() {
        Map<String, String> revealed = new HashMap<>();
        options.forEach((name, value) -> revealed.put(name, value.reveal()));
        return revealed;
    }

    private static JaasEntry parse(StreamTokenizer in) throws IOException {
        in.nextToken();
        String prefix = MODULES.get(word(in, "must start with the name of a login module"));
        if (prefix == null) {
            throw new IllegalArgumentException("the login module must be Kafka's PlainLoginModule, ScramLoginModule or"
                    + " OAuthBearerLoginModule, or Krb5LoginModule, with its package; Flotilla loads no classes");
        }
        in.nextToken();
        String flagProblem = "the login module must be followed by a flag, such as required";
        require(FLAGS.contains(word(in, flagProblem).toLowerCase(Locale.ROOT)), flagProblem);
        Map<String, Secret> users = new HashMap<>();
        Map<String, Secret> options = new HashMap<>();
        for (int option = 1; in.nextToken() != ';'; option++) {
            require(in.ttype != StreamTokenizer.TT_EOF, "must end in a semicolon");
            String problem = "option " + option + " must be name=\"value\"";
            String name = word(in, problem);
            require(in.nextToken() == '=', problem);
            in.nextToken();
            String value = word(in, problem);
            if (name.startsWith(USER)) {
                users.put(name.substring(USER.length()), new Secret(value));
            } else {
                options.put(name, new Secret(value));
            }
        }
        require(in.nextToken() == StreamTokenizer.TT_EOF, "must name only one login module");
        return new JaasEntry(prefix, Map.copyOf(users), Map.copyOf(options));
    }

    /** Quotes, escapes and comments work as in a JAAS file. */
    private static StreamTokenizer tokenizer(String text) {
        StreamTokenizer in = new StreamTokenizer(new StringReader(text));
        in.ordinaryChars('-', '9');
        in.wordChars('0', '9');
        "-._$@".chars().forEach(c -> in.wordChars(c, c));
        in.slashSlashComments(true);
        in.slashStarComments(true);
        return in;
    }

    private static String word(StreamTokenizer in, String otherwise) {
        require(in.ttype == StreamTokenizer.TT_WORD || in.ttype == '"' || in.ttype == '\'', otherwise);
        return in.sval;
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
