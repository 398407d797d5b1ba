package io.flotilla.log.fs;

import org.jspecify.annotations.NullMarked;

/** The operating system that this JVM runs on. */
@NullMarked
public final class Platform {
    public static final boolean IS_WINDOWS = System.getProperty("os.name", "").startsWith("Windows");

    private Platform() {}
}
