package io.flotilla.broker.security.audit;

import io.flotilla.wire.frame.ErrorCode;
import java.time.Instant;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** Formats one event as a line of JSON. The line is printable ASCII, so no name can forge a line or control a terminal. */
final class AuditLine {
    private static final int MAX_TEXT_CHARS = 2048;

    private final StringBuilder json = new StringBuilder();

    private AuditLine(String event) {
        text("event", event);
    }

    /** Returns a whole line, for fields from this class. */
    static String of(long timeMs, int brokerId, String fields) {
        return "{\"time\":\"" + Instant.ofEpochMilli(timeMs) + "\",\"broker\":" + brokerId + fields + "}\n";
    }

    /** Returns the part of an event's line that follows the time and the broker. */
    static String fields(AuditEvent event) {
        if (event instanceof AuditEvent.LoginFailed login) {
            return new AuditLine("login_failed")
                    .text("listener", login.listener())
                    .text("address", login.address())
                    .text("mechanism", login.mechanism())
                    .text("user", login.user())
                    .text("reason", login.reason())
                    .end();
        }
        if (event instanceof AuditEvent.Denied denied) {
            AuditLine line = new AuditLine("denied")
                    .caller(denied.caller())
                    .text("operation", denied.operation().name())
                    .text("resourceType", denied.resourceType().name())
                    .text("resource", denied.resource());
            return (denied.group() == null ? line : line.text("deniedGroup", denied.group())).end();
        }
        AuditEvent.Changed changed = (AuditEvent.Changed) event;
        Change change = changed.change();
        return new AuditLine("change")
                .caller(changed.caller())
                .text("resourceType", change.resourceType())
                .text("resource", change.resource())
                .text("detail", change.detail())
                .text("error", ErrorCode.of(change.errorCode()).name())
                .end();
    }

    /** Returns the fields of a line that stands for several events; {@code mixed} if they may differ in any field. */
    static String counted(String fields, long count, boolean mixed) {
        return fields + ",\"count\":" + count + (mixed ? ",\"mixed\":true" : "");
    }

    static String dropped(long timeMs, int brokerId, long count) {
        return of(timeMs, brokerId, counted(new AuditLine("dropped").end(), count, false));
    }

    private AuditLine caller(AuditEvent.Caller caller) {
        return text("principal", caller.principal().toString())
                .text("address", caller.address())
                .text("clientId", caller.clientId())
                .text("api", caller.api());
    }

    private AuditLine text(String key, @Nullable String value) {
        json.append(",\"").append(key).append("\":");
        json.append(value == null ? "null" : '"' + escaped(value) + '"');
        return this;
    }

    /** Returns a text as the content of a JSON string, in printable ASCII and cut to a limit. */
    static String escaped(String value) {
        StringBuilder out = new StringBuilder();
        for (int i = 0; i < Math.min(value.length(), MAX_TEXT_CHARS); i++) {
            char c = value.charAt(i);
            if (c == '"' || c == '\\') {
                out.append('\\').append(c);
            } else if (c < ' ' || c > '~') {
                out.append("\\u").append(HexFormat.of().toHexDigits(c));
            } else {
                out.append(c);
            }
        }
        return out.append(value.length() > MAX_TEXT_CHARS ? "..." : "").toString();
    }

    private String end() {
        return json.toString();
    }
}
