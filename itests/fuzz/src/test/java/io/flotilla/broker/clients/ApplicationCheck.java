package io.flotilla.broker.clients;

import io.flotilla.fuzz.Fuzz;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Any client id gives its application a name of only letters and hyphens. */
@NullMarked
public final class ApplicationCheck {
    private static final Pattern NAME = Pattern.compile("[\\p{L}-]*");

    private ApplicationCheck() {}

    public static void check(String clientId) {
        Fuzz.check(NAME.matcher(Application.of("", clientId).client()).matches(), "the name has other characters");
    }
}
