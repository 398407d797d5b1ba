package io.flotilla.broker.http;

import java.io.IOException;
import java.nio.charset.StandardCharsets;

/**
 * One HTTP response.
 *
 * @param status the HTTP status code
 * @param contentType the value of the {@code Content-Type} header
 */
@SuppressWarnings("ArrayRecordComponent") // pages are sent, never compared
record Page(int status, String contentType, byte[] body) {
    static Page text(int status, String text) {
        return new Page(status, "text/plain; charset=utf-8", text.getBytes(StandardCharsets.UTF_8));
    }

    /** Renders the page of one path, on the server's thread. */
    interface Source {
        Page render() throws IOException;
    }
}
