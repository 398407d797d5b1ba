package io.flotilla.broker.security.acl;

import io.flotilla.broker.security.IpAddress;
import java.net.InetAddress;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The host of an ACL: {@code *}, an IP address or a range such as {@code 10.0.0.0/8} (KIP-1276). Any other text matches only itself,
 * because stored ACLs may hold anything. Two patterns are equal if their texts are. Immutable.
 */
public final class HostPattern {
    private static final HostPattern ANY = new HostPattern(ResourcePattern.WILDCARD, null, 0, "");
    private static final Pattern FORM = Pattern.compile("(\\[)?([^%/\\[\\]]+)(%[\\w.-]{1,32})?(])?(?:/(\\d{1,3}))?");

    private final String text;

    /** Null for the wildcard, and for text that is neither an address nor a range. */
    private final @Nullable IpAddress network;

    private final int prefixLength;

    /** The interface of a link-local address with its percent sign; empty for all interfaces. */
    private final String zone;

    private HostPattern(String text, @Nullable IpAddress network, int prefixLength, String zone) {
        this.text = text;
        this.network = network;
        this.prefixLength = prefixLength;
        this.zone = zone;
    }

    /** Returns the pattern for any text. Never looks up a name. */
    public static HostPattern of(String text) {
        if (text.equals(ANY.text)) {
            return ANY;
        }
        Matcher form = FORM.matcher(text);
        IpAddress network = form.matches() ? IpAddress.parse(form.group(2)) : null;
        if (network != null && (form.group(1) == null) == (form.group(4) == null)) {
            String zone = form.group(3) == null ? "" : form.group(3);
            int length = form.group(5) == null ? network.bits() : Integer.parseInt(form.group(5));
            // In ::ffff:10.0.0.0/8 the length could count the bits of either family. Kafka refuses it too.
            boolean mappedRange = network.isV4() && form.group(5) != null && text.contains(":");
            if (length <= network.bits() && !mappedRange && (zone.isEmpty() || !network.isV4())) {
                return new HostPattern(text, network, length, zone);
            }
        }
        return new HostPattern(text, null, 0, "");
    }

    /** Returns why no client can match, as a message for the user; null if one can. */
    public @Nullable String problem() {
        String why;
        if (network == null) {
            why = isAny()
                    ? null
                    : text.contains("/")
                            ? "is not a valid range"
                            : "is not an IP address, and ACLs do not match host names";
        } else if (prefixLength == network.bits() && !network.isUnicast()) {
            why = "is not an address that a client can connect from";
        } else {
            why = zone.matches("|%\\d+") ? null : "names an interface, which connections report only by number";
        }
        String shown = text.length() > 100 ? text.substring(0, 100) + "..." : text;
        return why == null
                ? null
                : "The host '" + shown + "' " + why
                        + ". Use an address such as 10.1.2.3, a range such as 10.0.0.0/8 or 2001:db8::/32, or * for all hosts";
    }

    public boolean isAny() {
        return text.equals(ResourcePattern.WILDCARD);
    }

    public boolean matches(InetAddress address) {
        return matches(new ClientHost(address.getHostAddress()));
    }

    boolean matches(ClientHost client) {
        if (network == null) {
            return isAny() || text.equals(client.text());
        }
        IpAddress address = client.address();
        return address != null
                && network.sharesPrefix(address, prefixLength)
                && client.text().endsWith(zone);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof HostPattern pattern && text.equals(pattern.text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    /** Returns the text as its author wrote it. */
    @Override
    public String toString() {
        return text;
    }
}
