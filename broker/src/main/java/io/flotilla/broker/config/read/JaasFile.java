package io.flotilla.broker.config.read;

import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.Configuration;
import org.jspecify.annotations.NullMarked;

/** The JAAS file of this JVM, read as data and only for Kerberos: no class that it names is loaded. Thread-safe; blocks. */
@NullMarked
public final class JaasFile {
    public static final String PROPERTY = "java.security.auth.login.config";

    private static final Pattern LINE = Pattern.compile("Line (\\d+)");

    private JaasFile() {}

    /** Returns the file's name; nothing if the JVM has none. */
    public static Optional<String> name() {
        return Optional.ofNullable(System.getProperty(PROPERTY));
    }

    /**
     * Returns the options of the {@code Krb5LoginModule} in the first of these sections that exists.
     *
     * @throws IllegalArgumentException if the file is unreadable, with a message that quotes nothing of it
     */
    public static Optional<Map<String, String>> kerberosOptions(String... sections) {
        if (name().isEmpty()) {
            return Optional.empty();
        }
        Configuration file = read();
        for (String section : sections) {
            AppConfigurationEntry[] entries = file.getAppConfigurationEntry(section);
            if (entries != null) {
                return Stream.of(entries)
                        .filter(entry -> entry.getLoginModuleName().equals(JaasEntry.KERBEROS_MODULE))
                        .findFirst()
                        .map(JaasFile::options);
            }
        }
        return Optional.empty();
    }

    private static Configuration read() {
        try {
            return Configuration.getInstance("JavaLoginConfig", null);
        } catch (NoSuchAlgorithmException | SecurityException e) {
            String detail = String.valueOf(e.getCause());
            Matcher line = LINE.matcher(detail);
            String what = line.find()
                    ? "has a syntax error in or before line " + line.group(1)
                    : detail.contains("No such file") ? "does not exist" : "is unreadable or has a syntax error";
            throw new IllegalArgumentException("the JAAS file " + name().orElseThrow() + " " + what);
        }
    }

    private static Map<String, String> options(AppConfigurationEntry entry) {
        Map<String, String> options = new HashMap<>();
        entry.getOptions().forEach((name, value) -> options.put(name, String.valueOf(value)));
        return options;
    }
}
