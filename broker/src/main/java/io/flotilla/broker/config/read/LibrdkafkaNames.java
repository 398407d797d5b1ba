package io.flotilla.broker.config.read;

import io.flotilla.broker.config.read.PropertyFile.Entry;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Translates librdkafka's names for addresses, logins and TLS in a client's file into the Java client's. An entry that is not translated
 * stays under its own name, and no entry with a Java name is replaced.
 */
@NullMarked
public final class LibrdkafkaNames {
    public static final String CA = "ssl.ca.location";

    private static final String MECHANISM = "sasl.mechanism";
    private static final String JAAS = "sasl.jaas.config";
    private static final String USER = "sasl.username";
    private static final String PASSWORD = "sasl.password";
    private static final String KEYTAB = "sasl.kerberos.keytab";
    private static final String PRINCIPAL = "sasl.kerberos.principal";
    private static final String ISSUER_CA = "https.ca.location";
    private static final String HOST_CHECK = "ssl.endpoint.identification.algorithm";
    private static final String MODULES = "org.apache.kafka.common.security.";

    private static final Map<String, String> SYNONYMS = Map.of(
            "metadata.broker.list", "bootstrap.servers",
            "sasl.mechanisms", MECHANISM,
            "sasl.oauthbearer.client.id", "sasl.oauthbearer.client.credentials.client.id",
            "sasl.oauthbearer.client.secret", "sasl.oauthbearer.client.credentials.client.secret");

    /** Certificates or a key, which each client takes from a file or as PEM text. */
    private record Store(String file, String text, String javaFile, String javaText) {}

    private static final Store CERTIFICATE = new Store(
            "ssl.certificate.location",
            "ssl.certificate.pem",
            "ssl.keystore.location",
            "ssl.keystore.certificate.chain");
    private static final List<Store> STORES = List.of(
            new Store(CA, "ssl.ca.pem", "ssl.truststore.location", "ssl.truststore.certificates"),
            CERTIFICATE,
            new Store("ssl.key.location", "ssl.key.pem", "ssl.key.location", "ssl.keystore.key"));

    private final Map<String, Entry> entries;
    private final Consumer<String> problems;

    private LibrdkafkaNames(Map<String, Entry> entries, Consumer<String> problems) {
        this.entries = new LinkedHashMap<>(entries);
        this.problems = problems;
    }

    /** Returns the names that may be translated. */
    public static Set<String> names() {
        Set<String> names = new TreeSet<>(List.of(USER, PASSWORD, KEYTAB, PRINCIPAL, ISSUER_CA));
        names.addAll(SYNONYMS.keySet());
        STORES.forEach(store -> names.addAll(List.of(store.file(), store.text())));
        return names;
    }

    /**
     * Returns the entries by the Java client's names. A renamed entry keeps the name that the user wrote.
     *
     * @param problems takes a sentence, without secrets, for each contradiction between the two spellings and for half a login
     */
    public static Map<String, Entry> translate(Map<String, Entry> entries, Consumer<String> problems) {
        LibrdkafkaNames names = new LibrdkafkaNames(entries, problems);
        new TreeSet<>(SYNONYMS.keySet()).forEach(name -> names.synonym(name, SYNONYMS.getOrDefault(name, name)));
        names.tls();
        if (names.value("security.protocol").toUpperCase(Locale.ROOT).startsWith("SASL")) {
            names.login();
        }
        return names.entries;
    }

    private void synonym(String name, String javaName) {
        if (!has(javaName)) {
            rename(name, javaName, verbatim(name));
        } else if (agrees(name, value(javaName))) {
            entries.remove(name);
        } else {
            problems.accept(name + " is ignored, because " + javaName + " has another value");
        }
    }

    /** A file for both clients names a Java store beside PEM files. That is no contradiction, and the store counts. */
    private void tls() {
        if (value(CA).equals("probe")) {
            entries.remove(CA); // the system's authorities, which are the default
        }
        boolean hasJavaKey = has(CERTIFICATE.javaFile()) || has(CERTIFICATE.javaText());
        if (!hasJavaKey && has(CERTIFICATE.file())) {
            Stream.of("ssl.key.location", "ssl.key.password").forEach(name -> rename(name, name, verbatim(name)));
        }
        for (Store store : STORES) {
            boolean isKey = store.file().equals(store.javaFile());
            if (!has(store.javaFile()) && !has(store.javaText()) && !(isKey && hasJavaKey)) {
                // PEM text needs the escapes for its line breaks.
                rename(store.text(), store.javaText(), value(store.text()));
                if (!has(store.javaText())) {
                    rename(store.file(), store.javaFile(), verbatim(store.file()));
                }
            }
        }
        if (value(HOST_CHECK).equalsIgnoreCase("none")) {
            rename(HOST_CHECK, HOST_CHECK, "");
        }
    }

    private void login() {
        String mechanism = value(MECHANISM).toUpperCase(Locale.ROOT);
        if (mechanism.equals("OAUTHBEARER")) {
            if (value("sasl.oauthbearer.method").equalsIgnoreCase("oidc")) {
                entries.remove("sasl.oauthbearer.method");
            }
            if (has(ISSUER_CA) && !value(ISSUER_CA).equals("probe") && !has(JAAS)) {
                jaas(
                        MODULES + "oauthbearer.OAuthBearerLoginModule required",
                        Map.of("ssl.truststore.location", ISSUER_CA));
            }
        } else if (mechanism.equals("PLAIN") || mechanism.startsWith("SCRAM-")) {
            passwordLogin(mechanism.equals("PLAIN") ? "plain.PlainLoginModule" : "scram.ScramLoginModule");
        } else if (has(KEYTAB) && has(PRINCIPAL) && !has(JAAS)) {
            jaas(
                    JaasEntry.KERBEROS_MODULE + " required useKeyTab=true",
                    Map.of("keyTab", KEYTAB, "principal", PRINCIPAL));
        }
    }

    private void passwordLogin(String module) {
        if (has(JAAS)) {
            compareWithJaas(USER, "username");
            compareWithJaas(PASSWORD, "password");
        } else if (has(USER) && has(PASSWORD)) {
            jaas(MODULES + module + " required", Map.of("username", USER, "password", PASSWORD));
        } else if (has(USER) || has(PASSWORD)) {
            problems.accept("a login needs both " + USER + " and " + PASSWORD);
        }
    }

    private void compareWithJaas(String name, String option) {
        Map<String, String> options;
        try {
            options = JaasEntry.parse(value(JAAS)).revealOptions();
        } catch (IllegalArgumentException e) {
            return; // The login reports it.
        }
        if (agrees(name, options.getOrDefault(option, ""))) {
            entries.remove(name);
        } else {
            problems.accept(name + " is ignored, because " + JAAS + " has another " + option);
        }
    }

    /** Replaces entries with the options of a JAAS entry. */
    private void jaas(String start, Map<String, String> namesByOption) {
        StringBuilder text = new StringBuilder(start);
        String origin = "";
        for (String option : new TreeSet<>(namesByOption.keySet())) {
            String name = namesByOption.getOrDefault(option, "");
            text.append(' ').append(option).append('=').append(JaasEntry.quoted(verbatim(name)));
            Entry replaced = entries.remove(name);
            origin = replaced == null ? origin : replaced.origin();
        }
        entries.put(JAAS, Entry.literal(JAAS, text + ";", origin));
    }

    private void rename(String name, String javaName, String value) {
        Entry entry = entries.remove(name);
        if (entry != null && !entry.value().isBlank()) {
            entries.put(javaName, entry.translated(name, value));
        }
    }

    private boolean agrees(String name, String javaValue) {
        return !has(name) || javaValue.equals(verbatim(name)) || javaValue.equals(value(name));
    }

    private boolean has(String name) {
        return !value(name).isEmpty();
    }

    private String value(String name) {
        Entry entry = entries.get(name);
        return entry == null ? "" : entry.value().strip();
    }

    /** Returns a value as kcat reads it: in UTF-8, and with no escapes but those of colons and equals signs. Refuses other bytes. */
    private String verbatim(String name) {
        Entry entry = entries.get(name);
        if (entry == null || !entry.inFile()) {
            return value(name);
        }
        return TextLines.utf8(entry.typed().strip().replaceAll("\\\\([:=])", "$1"), entry.origin());
    }
}
