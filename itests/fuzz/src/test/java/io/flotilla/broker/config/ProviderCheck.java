package io.flotilla.broker.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.flotilla.broker.config.read.ConfigProviders;
import io.flotilla.broker.config.read.PropertyFile.Entry;
import io.flotilla.fuzz.Fuzz;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * A value with references such as {@code ${env:NAME}} is resolved, or is a problem that quotes no secret. No reference gets past a
 * provider's allow-list. The providers see only a made-up environment and files that this class writes.
 */
@NullMarked
public final class ProviderCheck {
    // An input is read as Latin-1, so it can contain neither.
    private static final String SECRET = "Ж";
    private static final String FORBIDDEN = "Ω";

    private static final Path ALLOWED = Path.of("providers", "allowed").toAbsolutePath();
    private static final Map<String, String> ENVIRONMENT =
            Map.of("APP_KEY", SECRET + "$1\\${env:OTHER}", "APP_LIST", SECRET + "," + SECRET, "OTHER", FORBIDDEN);
    private static final Map<String, String> DECLARATIONS = Map.of(
            "config.providers", "env,file,dir",
            "config.providers.env.class", "org.apache.kafka.common.config.provider.EnvVarConfigProvider",
            "config.providers.env.param.allowlist.pattern", "APP_.*",
            "config.providers.file.class", "org.apache.kafka.common.config.provider.FileConfigProvider",
            "config.providers.file.param.allowed.paths", ALLOWED.toString(),
            "config.providers.dir.class", "org.apache.kafka.common.config.provider.DirectoryConfigProvider",
            "config.providers.dir.param.allowed.paths", ALLOWED.toString());

    static {
        try {
            Files.createDirectories(ALLOWED);
            Files.writeString(ALLOWED.resolve("secrets"), "key=" + SECRET + "\n");
            Files.writeString(ALLOWED.resolveSibling("secrets"), "key=" + FORBIDDEN + "\n");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private ProviderCheck() {}

    public static List<String> seeds() {
        return List.of(
                "ann:${env:APP_KEY},bob:${env:APP_LIST}",
                "${env:OTHER}",
                "${vault:a:b}",
                "${file:" + ALLOWED + "/secrets:key}",
                "${file:" + ALLOWED + "/../secrets:key}",
                "${dir:" + ALLOWED + ":secrets}",
                "${dir:" + ALLOWED + ":../secrets}");
    }

    public static void check(byte[] input) {
        String value = new String(input, ISO_8859_1);
        for (String name : List.of("ssl.key.password", "sasl.scram.initial.users")) {
            check(Map.of(), Entry.literal(name, value, "file"));
            check(DECLARATIONS, Entry.literal(name, value, "file"));
        }
    }

    private static void check(Map<String, String> declarations, Entry written) {
        Map<String, Entry> entries = new HashMap<>(Map.of(written.name(), written));
        declarations.forEach((name, value) -> entries.put(name, Entry.literal(name, value, "file")));
        List<String> problems = new ArrayList<>();
        Entry resolved = ConfigProviders.resolveBroker(entries, ENVIRONMENT, problems::add)
                .get(written.name());
        Fuzz.check((resolved == null) != problems.isEmpty(), "the entry needs either a value or a problem");
        String shown = resolved == null ? problems.toString() : resolved.typed() + resolved.unresolved();
        Fuzz.check(!shown.contains(SECRET) && !shown.contains(FORBIDDEN), "a message can show a secret");
        if (resolved != null) {
            Fuzz.check(!resolved.value().contains(FORBIDDEN), "a reference got past the allow-list");
            Fuzz.check(
                    ConfigProviders.hasReference(written.value()) || resolved.equals(written),
                    "a value without a reference changed");
        }
    }
}
