package io.flotilla.cli.options;

import io.flotilla.broker.config.ConfigException;
import io.flotilla.cli.local.PropertyFiles;
import io.flotilla.cli.oauth.TokenFile;
import io.flotilla.log.fs.Platform;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The user's named profiles: one client properties file each in {@code $XDG_CONFIG_HOME/flotilla/profiles}, and the name of the selected
 * one in {@code current} beside them. Only the owner can read them. A wrong name is a {@link ConfigException}.
 */
@NullMarked
public final class Profiles {
    public static final String VARIABLE = "FLOTILLA_PROFILE";

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");
    private static final String SUFFIX = ".properties";
    private static final String CURRENT = "current";

    private final Environment environment;

    /** Null for a user without a home directory. */
    private final @Nullable Path dir;

    public Profiles(Environment environment) {
        this.environment = environment;
        String config = environment.variable("XDG_CONFIG_HOME");
        String home = environment.variable(Platform.IS_WINDOWS ? "USERPROFILE" : "HOME");
        // The XDG specification says to ignore a relative path.
        if (Path.of(config).isAbsolute()) {
            dir = Path.of(config, "flotilla", "profiles");
        } else {
            dir = home.isEmpty() ? null : Path.of(home, ".config", "flotilla", "profiles");
        }
    }

    /** All names, sorted. */
    public List<String> names() throws IOException {
        if (dir == null || !Files.isDirectory(dir)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(dir)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(SUFFIX))
                    .map(name -> name.substring(0, name.length() - SUFFIX.length()))
                    .filter(NAME.asMatchPredicate())
                    .sorted()
                    .toList();
        }
    }

    /** The profile that the environment names, else the selected one; empty for none. */
    public String current() {
        return environment.variable(VARIABLE).isEmpty() ? selected() : environment.variable(VARIABLE);
    }

    /** Whether {@link #current} names a profile, or fails. */
    boolean isAnyCurrent() {
        return !environment.variable(VARIABLE).isEmpty() || (dir != null && Files.exists(dir.resolve(CURRENT)));
    }

    /** The profile that {@link #select} chose; empty for none. */
    public String selected() {
        if (dir == null || !Files.exists(dir.resolve(CURRENT))) {
            return "";
        }
        try {
            return Files.readString(dir.resolve(CURRENT)).strip();
        } catch (IOException e) {
            throw problem(dir.resolve(CURRENT) + " is not readable");
        }
    }

    public void select(String name) throws IOException {
        read(name);
        PropertyFiles.writePrivate(dir().resolve(CURRENT), name + "\n");
    }

    public void selectNone() throws IOException {
        Files.deleteIfExists(dir().resolve(CURRENT));
    }

    public boolean exists(String name) {
        return Files.exists(file(name));
    }

    public CommandConfig read(String name) {
        requireExists(name);
        CommandConfig profile = new CommandConfig(file(name), name);
        if (profile.bootstrap() == null) {
            throw problem(file(name) + " has no " + CommandConfig.BOOTSTRAP + "; add it, or delete the profile");
        }
        return profile;
    }

    /** Creates or replaces a profile in one step. It starts without a login. */
    public void write(String name, Map<String, String> properties) throws IOException {
        Path file = file(name);
        if (Platform.IS_WINDOWS) {
            // The directory inherits the access list of the user's home, which keeps other users out.
            Files.createDirectories(dir());
        } else {
            Files.createDirectories(
                    dir(), PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        }
        new TokenFile(file).delete();
        PropertyFiles.writePrivate(file, PropertyFiles.ofClient(properties));
    }

    public void delete(String name) throws IOException {
        requireExists(name);
        if (selected().equals(name)) {
            selectNone();
        }
        new TokenFile(file(name)).delete();
        Files.delete(file(name));
    }

    /** Logs a profile out, if it is logged in, before it is deleted or replaced. A profile that no longer works only causes a warning. */
    public void logOut(String name, Consumer<String> warnings) {
        try {
            if (new TokenFile(file(name)).exists()) {
                read(name).personalLogin(warnings).logOut(warnings);
            }
        } catch (ConfigException e) {
            warnings.accept("the refresh token is not revoked. " + e.getMessage());
        }
    }

    public Path file(String name) {
        if (!NAME.matcher(name).matches()) {
            throw problem("'" + name + "' is not a profile's name; use up to 64 letters, digits, '.', '_' and '-',"
                    + " and start with a letter or digit");
        }
        return dir().resolve(name + SUFFIX);
    }

    public void requireExists(String name) {
        if (!exists(name)) {
            throw problem("there is no profile " + name + "; `flotilla profile list` shows all profiles");
        }
    }

    private Path dir() {
        if (dir == null) {
            throw problem("there is no place for profiles; set HOME or XDG_CONFIG_HOME");
        }
        return dir;
    }

    private static ConfigException problem(String what) {
        return new ConfigException(List.of(what));
    }
}
