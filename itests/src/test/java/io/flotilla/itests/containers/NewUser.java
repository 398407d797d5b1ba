package io.flotilla.itests.containers;

import com.sun.security.auth.module.UnixSystem;
import io.flotilla.itests.harness.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;

/** A user who is not root, with an empty home directory and a bare environment. If the tests run as root, this is {@code nobody}. */
final class NewUser {
    private static final boolean TESTS_RUN_AS_ROOT = new UnixSystem().getUid() == 0;
    private static final String NOBODY = "65534";

    private final Path home;

    /** Creates the home in a directory whose parents every user can enter. */
    NewUser(Path directory) throws IOException {
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        home = Files.createDirectory(directory.resolve("my home"));
        if (TESTS_RUN_AS_ROOT) {
            Command.of("chown", NOBODY, home.toString()).run().orFail();
        }
    }

    Path home() {
        return home;
    }

    /** A command of this user. The words may start with variables, as {@code NAME=VALUE}. */
    Command command(String... words) {
        List<String> prefix = new ArrayList<>();
        if (TESTS_RUN_AS_ROOT) {
            prefix.addAll(List.of("setpriv", "--reuid", NOBODY, "--regid", NOBODY, "--clear-groups"));
        }
        prefix.addAll(List.of("env", "-i", "HOME=" + home, "PATH=" + System.getenv("PATH")));
        return Command.of(prefix.toArray(String[]::new)).and(words);
    }
}
