package io.flotilla.cli.output;

import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.IVersionProvider;

/** The version that the build wrote into the jar, and that of the Java below. */
@NullMarked
public final class Version implements IVersionProvider {
    /** Returns the line that {@code flotilla version} prints. */
    public static String line() {
        String version = Version.class.getPackage().getImplementationVersion();
        return "Flotilla " + (version == null ? "(development build)" : version) + ", Java "
                + System.getProperty("java.version");
    }

    @Override
    public String[] getVersion() {
        return new String[] {line()};
    }
}
