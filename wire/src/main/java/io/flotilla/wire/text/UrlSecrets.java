package io.flotilla.wire.text;

import org.jspecify.annotations.NullMarked;

/** Keeps the parts of a URL that may hold a secret out of logs and messages. */
@NullMarked
public final class UrlSecrets {
    private UrlSecrets() {}

    /** Hides the user of each URL in a text, and all that follows the start of a query. */
    public static String hide(String text) {
        return text.replaceAll("://[^/,]*@", "://[hidden]@").replaceAll("(://[^?]*\\?).*", "$1[hidden]");
    }
}
