package io.flotilla.broker.security;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An IP address as bits, the first in the top of {@code high}. An IPv4 address that is mapped into IPv6 counts as IPv4, as it does on
 * Java's sockets.
 *
 * @param bits 32 or 128
 */
public record IpAddress(int bits, long high, long low) {
    private static final int V4_BITS = 32;
    private static final int V6_BITS = 128;
    private static final Pattern V6 = Pattern.compile("[0-9a-fA-F]{0,4}:[0-9a-fA-F:.]{1,44}");

    /** Returns the address in any of its spellings, or null if the text is none. Never looks up a name. */
    public static @Nullable IpAddress parse(String text) {
        if (text.indexOf(':') < 0) {
            return parseV4(text);
        }
        if (!V6.matcher(text).matches()) {
            return null;
        }
        try {
            // In brackets, the JDK takes nothing for a name. Netty would refuse 64:ff9b::10.0.0.1, which an ACL may
            // name.
            ByteBuffer bytes =
                    ByteBuffer.wrap(InetAddress.getByName("[" + text + "]").getAddress());
            return bytes.remaining() == Integer.BYTES
                    ? new IpAddress(V4_BITS, (long) bytes.getInt() << V4_BITS, 0)
                    : new IpAddress(V6_BITS, bytes.getLong(), bytes.getLong());
        } catch (UnknownHostException e) {
            return null;
        }
    }

    /** Takes exactly four decimal numbers: the JDK would also take 10.1, and resolve 10.0.0.256 as a name. */
    private static @Nullable IpAddress parseV4(String text) {
        if (!NetUtil.isValidIpV4Address(text)) {
            return null;
        }
        return new IpAddress(
                V4_BITS,
                (long) ByteBuffer.wrap(NetUtil.createByteArrayFromIpAddressString(text))
                                .getInt()
                        << V4_BITS,
                0);
    }

    public boolean isV4() {
        return bits == V4_BITS;
    }

    /** Whether a client can connect from here, which it cannot from the unspecified address or a multicast one. */
    public boolean isUnicast() {
        return (high != 0 || low != 0) && (isV4() ? high >>> 60 != 0xe : high >>> 56 != 0xff);
    }

    /** Whether the other address is of the same family and starts with the same {@code length} bits. */
    public boolean sharesPrefix(IpAddress other, int length) {
        int common = high != other.high
                ? Long.numberOfLeadingZeros(high ^ other.high)
                : Long.SIZE + Long.numberOfLeadingZeros(low ^ other.low);
        return bits == other.bits && common >= length;
    }

    /** Returns the spelling in which connections report the address. */
    @Override
    public String toString() {
        ByteBuffer bytes =
                ByteBuffer.allocate(2 * Long.BYTES).putLong(high).putLong(low).flip();
        StringJoiner text = new StringJoiner(isV4() ? "." : ":");
        while (bytes.position() < bits / Byte.SIZE) {
            text.add(isV4() ? Integer.toString(Byte.toUnsignedInt(bytes.get())) : Integer.toHexString(bytes.getChar()));
        }
        return text.toString();
    }
}
