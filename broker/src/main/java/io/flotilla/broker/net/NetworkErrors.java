package io.flotilla.broker.net;

import java.nio.channels.ClosedChannelException;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Puts a failure of a socket into the operating system's words, without the system calls and classes that Netty names. */
@NullMarked
public final class NetworkErrors {
    private static final Pattern SYSTEM_CALL =
            Pattern.compile("(syscall:)?\\w+\\((\\.\\.)?\\) failed( with error\\(-?\\d+\\))?:? ?");
    private static final Pattern CLASS_NAME = Pattern.compile("\\b([a-z]\\w*\\.)+[A-Z][\\w$]*(Exception|Error)\\b:? ?");

    /** As Java prints a socket's address. The caller names the other side already. */
    private static final Pattern ADDRESS = Pattern.compile(": \\S*/\\S+:\\d+$");

    private NetworkErrors() {}

    /** Returns a reason such as {@code Connection refused}. */
    public static String describe(Throwable failure) {
        String text = failure.getMessage() == null ? "" : failure.getMessage();
        for (Pattern noise : new Pattern[] {ADDRESS, CLASS_NAME, SYSTEM_CALL}) {
            text = noise.matcher(text).replaceAll("");
        }
        if (!text.isBlank()) {
            return text;
        }
        if (failure.getCause() != null) {
            return describe(failure.getCause());
        }
        return failure instanceof ClosedChannelException ? "the connection was closed" : "the connection failed";
    }
}
