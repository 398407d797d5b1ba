package io.flotilla.broker.config.read;

import io.flotilla.broker.config.read.PropertyFile.Entry;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Replaces references such as {@code ${env:NAME}} in the entries of one properties file, with the providers that the file declares.
 * A class name only selects a provider: no class is loaded. Unlike in Kafka, a reference without a value is a problem, because its
 * text would become the password.
 *
 * <p>Never pass a value that arrived over the network: its sender could read this process's files and environment.
 */
@NullMarked
public final class ConfigProviders {
    public static final String PROPERTY = "config.providers";

    private static final String PREFIX = PROPERTY + ".";
    private static final String INITIAL_USERS = "sasl.scram.initial.users";
    private static final String PACKAGE = "org.apache.kafka.common.config.provider.";
    private static final String ENV = PACKAGE + "EnvVarConfigProvider";
    private static final String FILE = PACKAGE + "FileConfigProvider";
    private static final String DIRECTORY = PACKAGE + "DirectoryConfigProvider";

    /** Strimzi declares its providers also in files that do not use them. */
    private static final String STRIMZI = "io.strimzi.kafka.Kubernetes";

    /** A provider, an optional path, and a key. */
    private static final Pattern REFERENCE = Pattern.compile("\\$\\{([^}:]*):(?:([^}:]*):)?([^}]*)}");

    private static final List<String> USUAL_NAMES = List.of("env", "file", "dir", "directory");

    /** What the commands and links read of a client's file. Its other references may be meant for another program. */
    private static final Pattern USED_BY_CLIENTS = Pattern.compile(
            "(bootstrap|metadata\\.broker|security|ssl|enable\\.ssl|sasl|https|oidc|schema\\.registry|basic\\.auth|bearer\\.auth)\\..*");

    private final Map<String, Entry> entries;
    private final Map<String, String> environment;
    private final Consumer<String> problems;
    private final List<String> declared;

    private ConfigProviders(Map<String, Entry> entries, Map<String, String> environment, Consumer<String> problems) {
        this.entries = entries;
        this.environment = environment;
        this.problems = problems;
        this.declared = items(text(PROPERTY));
    }

    /**
     * Returns a broker's entries with their references resolved, and without the providers' own settings. Blocks.
     *
     * @param problems takes a line for each entry or provider that is refused; no line quotes a resolved value
     */
    public static Map<String, Entry> resolveBroker(
            Map<String, Entry> entries, Map<String, String> environment, Consumer<String> problems) {
        ConfigProviders providers = new ConfigProviders(entries, environment, problems);
        return providers.checkDeclarations() ? providers.resolve(name -> !name.equals(PROPERTY)) : entries;
    }

    /** Like {@link #resolveBroker} for a client's file, of which it resolves only the addresses and the security settings. */
    public static Map<String, Entry> resolveClient(
            Map<String, Entry> entries, Map<String, String> environment, Consumer<String> problems) {
        return new ConfigProviders(entries, environment, problems).resolve(USED_BY_CLIENTS.asMatchPredicate());
    }

    /** Whether a value has the form of a reference, or contains one. */
    public static boolean hasReference(String value) {
        return REFERENCE.matcher(value).find();
    }

    private boolean checkDeclarations() {
        boolean valid = true;
        for (String name : declared) {
            try {
                if (!text(PREFIX + name + ".class").startsWith(STRIMZI)) {
                    provider(name);
                }
            } catch (IllegalArgumentException e) {
                Entry list = Objects.requireNonNull(entries.get(PROPERTY));
                problems.accept(ConfigDraft.describe(list, String.valueOf(e.getMessage())));
                valid = false;
            }
        }
        return valid;
    }

    private Map<String, Entry> resolve(Predicate<String> wanted) {
        Map<String, Entry> resolved = new LinkedHashMap<>();
        entries.forEach((name, entry) -> {
            try {
                if (!name.startsWith(PREFIX)) {
                    resolved.put(name, wanted.test(name) ? resolve(entry) : entry);
                }
            } catch (IllegalArgumentException e) {
                problems.accept(ConfigDraft.describe(entry, String.valueOf(e.getMessage())));
            }
        });
        return resolved;
    }

    /** Replaces in one pass, so a resolved value is never searched for references. */
    private Entry resolve(Entry entry) {
        String written = entry.value().strip();
        if (REFERENCE.matcher(written).results().noneMatch(found -> isMeantAsReference(found, written))) {
            return entry;
        }
        String value = REFERENCE.matcher(written).replaceAll(found -> {
            String text = valueOf(found);
            // It would end the password early, and make a user of the rest.
            if (entry.name().equals(INITIAL_USERS)
                    && !found.group().equals(written)
                    && (text.contains(",") || text.strip().contains("\n"))) {
                throw new IllegalArgumentException(
                        found.group() + " has a comma or line break, which separates users; choose another password");
            }
            return Matcher.quoteReplacement(text);
        });
        String typed = REFERENCE.matcher(entry.typed()).replaceAll("...");
        return new Entry(entry.name(), value, typed, entry.origin(), false, written);
    }

    /** In a file without providers, a password may contain the same characters by chance. */
    private boolean isMeantAsReference(MatchResult found, String value) {
        return !declared.isEmpty()
                || USUAL_NAMES.contains(found.group(1))
                || found.group().equals(value);
    }

    private String valueOf(MatchResult reference) {
        String name = reference.group(1);
        if (!declared.contains(name)) {
            throw new IllegalArgumentException("refers to the provider '%s'; add it to %s, and set %s%s.class"
                    .formatted(name, PROPERTY, PREFIX, name));
        }
        ConfigProvider provider = provider(name);
        try {
            return provider.get(reference.group(2) == null ? "" : reference.group(2), reference.group(3));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(reference.group() + ": " + e.getMessage(), e);
        }
    }

    private ConfigProvider provider(String name) {
        return switch (text(PREFIX + name + ".class")) {
            case ENV -> new ConfigProvider.Env(environment, allowedVariables(name));
            case FILE -> new ConfigProvider.File(allowedPaths(name));
            case DIRECTORY -> new ConfigProvider.Directory(allowedPaths(name));
            default ->
                throw new IllegalArgumentException("%s%s.class must be %s, %s or %s; Flotilla loads no classes"
                        .formatted(PREFIX, name, ENV, FILE, DIRECTORY));
        };
    }

    private Pattern allowedVariables(String provider) {
        String setting = onlyParameter(provider, "allowlist.pattern");
        try {
            return Pattern.compile(entries.containsKey(setting) ? text(setting) : ".*");
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(setting + " is not a regular expression", e);
        }
    }

    private List<Path> allowedPaths(String provider) {
        String setting = onlyParameter(provider, "allowed.paths");
        List<Path> paths =
                items(text(setting)).stream().map(Path::of).map(Path::normalize).toList();
        if (!paths.stream().allMatch(Path::isAbsolute)) {
            throw new IllegalArgumentException(setting + " must list absolute paths");
        }
        return paths;
    }

    /** Returns the full name of a provider's parameter. Refuses any other, since a misspelled allow-list would allow everything. */
    private String onlyParameter(String provider, String parameter) {
        String prefix = PREFIX + provider + ".";
        String setting = prefix + "param." + parameter;
        for (String name : entries.keySet()) {
            if (name.startsWith(prefix) && !name.equals(setting) && !name.equals(prefix + "class")) {
                throw new IllegalArgumentException(name + " is unknown; this provider takes only " + setting);
            }
        }
        return setting;
    }

    private String text(String name) {
        Entry entry = entries.get(name);
        return entry == null ? "" : entry.value().strip();
    }

    private static List<String> items(String list) {
        return Stream.of(list.split(",", -1))
                .map(String::strip)
                .filter(item -> !item.isEmpty())
                .toList();
    }
}
