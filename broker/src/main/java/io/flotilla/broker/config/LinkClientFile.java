package io.flotilla.broker.config;

import static io.flotilla.broker.config.properties.MirrorLinkProperties.CLIENT_CONFIG;
import static io.flotilla.broker.config.properties.MirrorLinkProperties.JAAS_CONFIG;
import static io.flotilla.broker.config.properties.MirrorLinkProperties.SASL_MECHANISM;
import static io.flotilla.broker.config.properties.MirrorLinkProperties.SECURITY_PROTOCOL;

import io.flotilla.broker.config.listeners.TlsProperties;
import io.flotilla.broker.config.properties.LinkOAuthProperties;
import io.flotilla.broker.config.properties.MirrorLinkProperties;
import io.flotilla.broker.config.read.ConfigDraft;
import io.flotilla.broker.config.read.ConfigProviders;
import io.flotilla.broker.config.read.IgnoredSettings;
import io.flotilla.broker.config.read.LibrdkafkaNames;
import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.config.read.PropertyFile;
import io.flotilla.broker.config.read.PropertyFile.Entry;
import io.flotilla.broker.config.read.UnreadableFileException;
import io.flotilla.wire.handshake.SaslLogin;
import io.flotilla.wire.sasl.KerberosLogin;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Turns the client file that a mirror link names into properties of that link. Only the broker's own properties can name the file, never
 * a request. Entries that a link does not use are dropped, because they may hold the secrets of other services.
 */
@NullMarked
final class LinkClientFile {
    /** Any other name may be a line of a secret. */
    private static final Pattern PRINTABLE_NAME = Pattern.compile("[a-z]+(\\.[a-z]+)+");

    private final ConfigDraft draft;
    private final String prefix;
    private final Path file;
    private final Map<String, Entry> entries;

    private LinkClientFile(ConfigDraft draft, String prefix, Path file, Map<String, String> environment)
            throws IOException {
        this.draft = draft;
        this.prefix = prefix;
        this.file = file;
        this.entries = translated(
                ConfigProviders.resolveClient(PropertyFile.readClient(file), environment, draft.problems::add));
    }

    /** The link's own properties take part, because they win over the file's in either spelling. */
    private Map<String, Entry> translated(Map<String, Entry> inFile) {
        Map<String, Entry> own = new HashMap<>();
        draft.entries.forEach((name, entry) -> {
            if (name.startsWith(prefix)) {
                // As a literal, because kcat's rules do not apply to a broker's file.
                own.put(name.substring(prefix.length()), entry.translated(name, entry.value()));
            }
        });
        Map<String, Entry> all = new LinkedHashMap<>(inFile);
        all.putAll(own);
        // A contradiction must not stop a broker: the Java name counts, and the other is reported as ignored.
        Map<String, Entry> translated = LibrdkafkaNames.translate(all, problem -> {});
        translated.keySet().removeIf(name -> own.containsKey(name) && !inFile.containsKey(name));
        return translated;
    }

    /** Adds the entries of each link's file that the draft lacks. */
    static void includeAll(ConfigDraft draft, IgnoredSettings ignored, Map<String, String> environment) {
        for (String link : MirrorLinkProperties.links(draft.entries.keySet())) {
            String prefix = MirrorLinkProperties.prefix(link);
            Entry path = draft.entries.get(prefix + CLIENT_CONFIG.name());
            if (path == null || path.value().isBlank()) {
                continue;
            }
            try {
                new LinkClientFile(draft, prefix, Path.of(path.value().strip()), environment).include(ignored);
            } catch (IOException | InvalidPathException e) {
                // Not quoted: the value may be the file's content.
                draft.problem(
                        path,
                        "the file does not exist or is not readable; copy it to this broker, and give its full path");
            } catch (UnreadableFileException e) {
                draft.problem(path, String.valueOf(e.getMessage()));
            }
        }
    }

    private void include(IgnoredSettings ignored) {
        if (text(SASL_MECHANISM).isEmpty() && text(JAAS_CONFIG).contains("Krb5LoginModule")) {
            // The default of Kafka's clients.
            entries.put(
                    SASL_MECHANISM.name(),
                    Entry.literal(SASL_MECHANISM.name(), KerberosLogin.MECHANISM, file.toString()));
        }
        entries.forEach((name, entry) -> {
            String value = entry.value().strip();
            // A link reads no folder of authorities, which is mostly the system's; it then trusts the JDK's.
            if (!isUsed(name) || (entry.name().equals(LibrdkafkaNames.CA) && PropertyFile.isFolder(value))) {
                if (PRINTABLE_NAME.matcher(name).matches() && !value.isEmpty()) {
                    ignored.add(
                            entry.name().startsWith(prefix) ? name : entry.name(),
                            "in " + prefix + CLIENT_CONFIG.name());
                }
            } else if (!value.isEmpty() || name.equals(TlsProperties.VERIFY_HOST_NAMES.name())) {
                String located = name.endsWith(".location") ? PropertyFile.locate(file, value) : value;
                draft.entries.putIfAbsent(prefix + name, entry.translated(prefix + name, located));
            }
        });
    }

    private boolean isUsed(String name) {
        String protocol = text(SECURITY_PROTOCOL).toUpperCase(Locale.ROOT);
        Property<?> property = MirrorLinkProperties.find(prefix + name);
        return property != null
                && !property.doc().startsWith(Property.NO_EFFECT)
                && (!LinkOAuthProperties.contains(name) || text(SASL_MECHANISM).equalsIgnoreCase(SaslLogin.BEARER))
                && (!name.startsWith("ssl.") || protocol.endsWith("SSL"))
                && (!name.startsWith("sasl.") || protocol.startsWith("SASL"));
    }

    private String text(Property<?> property) {
        Entry entry = draft.entries.getOrDefault(prefix + property.name(), entries.get(property.name()));
        return entry == null ? "" : entry.value().strip();
    }
}
