package io.flotilla.broker.authn;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.regex.Pattern;

/**
 * The unencrypted part of the ticket in a client's first GSSAPI token (RFC 4121 and 4120). Nothing proves it, so it only explains a
 * refusal.
 *
 * @param service the principal that the ticket is for; safe to log
 * @param type the number of the encryption type
 * @param version the version of the service's key; 0 if the ticket names none
 */
record TicketHeader(String service, int type, long version) {
    private static final Pattern PRINTABLE = Pattern.compile("[\\w.$/@-]{1,300}");

    /** DER's tags. */
    private static final int INTEGER = 0x02;

    private static final int OID = 0x06;
    private static final int STRING = 0x1b;
    private static final int SEQUENCE = 0x30;
    private static final int APPLICATION = 0x60;
    private static final int FIELD = 0xa0;

    /** Returns nothing if the token holds no ticket. Takes linear time. */
    static Optional<TicketHeader> of(byte[] token) {
        try {
            ByteBuffer body = find(ByteBuffer.wrap(token), APPLICATION);
            find(body, OID);
            body.getShort(); // the kind of token
            ByteBuffer request = find(find(body, APPLICATION + 14), SEQUENCE);
            ByteBuffer ticket = find(find(find(request, FIELD + 3), APPLICATION + 1), SEQUENCE);
            StringJoiner name = new StringJoiner("/", "", "@" + UTF_8.decode(find(find(ticket, FIELD + 1), STRING)));
            ByteBuffer components = find(find(find(find(ticket, FIELD + 2), SEQUENCE), FIELD + 1), SEQUENCE);
            while (components.hasRemaining()) {
                name.add(UTF_8.decode(find(components, STRING)));
            }
            ByteBuffer encrypted = find(find(ticket, FIELD + 3), SEQUENCE);
            int type = (int) number(find(find(encrypted, FIELD), INTEGER));
            boolean hasVersion = Byte.toUnsignedInt(encrypted.get(encrypted.position())) == FIELD + 1;
            long version = hasVersion ? number(find(find(encrypted, FIELD + 1), INTEGER)) : 0;
            String service = PRINTABLE.matcher(name.toString()).matches() ? name.toString() : "another service";
            return Optional.of(new TicketHeader(service, type, version));
        } catch (BufferUnderflowException | IndexOutOfBoundsException e) {
            return Optional.empty();
        }
    }

    /** Moves behind the next element with this tag, and returns its content. */
    private static ByteBuffer find(ByteBuffer in, int wanted) {
        while (true) {
            int tag = Byte.toUnsignedInt(in.get());
            int first = in.get();
            ByteBuffer content = take(in, first >= 0 ? first : (int) number(take(in, first & 0x7f)));
            if (tag == wanted) {
                return content;
            }
        }
    }

    private static ByteBuffer take(ByteBuffer in, int length) {
        ByteBuffer part = in.slice(in.position(), length);
        in.position(in.position() + length);
        return part;
    }

    private static long number(ByteBuffer digits) {
        long value = 0;
        while (digits.hasRemaining()) {
            value = (value << Byte.SIZE) | Byte.toUnsignedInt(digits.get());
        }
        return value;
    }
}
