package io.flotilla.itests.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A SCRAM user of a {@link SecuredCluster}, with its login in the forms that clients take.
 *
 * @param file the properties of a Java client
 */
public record Account(String name, String bootstrap, Path file) {
    /** Writes the user's properties into the directory. It does not create the user in the cluster. */
    public static Account create(String name, String bootstrap, Path directory) {
        Account account = new Account(name, bootstrap, directory.resolve(name + ".properties"));
        try {
            Files.writeString(account.file(), account.properties(""));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return account;
    }

    public String password() {
        return name + "-secret";
    }

    public Clients clients() {
        return new Clients(bootstrap, settings());
    }

    public Cli cli() {
        return cli(bootstrap);
    }

    public Cli cli(String brokers) {
        return new Cli(brokers, "", List.of("--command-config", file.toString()));
    }

    /** The lines of {@link #file}, each with a prefix. */
    public String properties(String prefix) {
        return settings().entrySet().stream()
                .map(setting -> prefix + setting.getKey() + "=" + setting.getValue() + "\n")
                .sorted()
                .collect(Collectors.joining());
    }

    /** The broker properties of a mirror link that logs in as this user. */
    public Map<String, String> linkProperties(String link) {
        return settings().entrySet().stream()
                .collect(Collectors.toMap(
                        setting -> "mirror.link." + link + "." + setting.getKey(),
                        setting -> setting.getValue().toString()));
    }

    /** For scripts: bootstrap servers, CA file, user and password. */
    public String[] arguments() {
        return new String[] {bootstrap, TestCertificates.CA_FILE.toString(), name, password()};
    }

    public Map<String, Object> settings() {
        Map<String, Object> settings = SaslBroker.login("SCRAM-SHA-512", name, password());
        settings.remove("ssl.truststore.certificates");
        settings.put("ssl.truststore.location", TestCertificates.CA_FILE.toString());
        settings.put("bootstrap.servers", bootstrap);
        return settings;
    }
}
