package io.flotilla.wire.sasl;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import javax.security.auth.kerberos.KerberosPrincipal;
import javax.security.auth.kerberos.KeyTab;

/**
 * One principal's keys in a keytab file. The JDK uses the keys, and rereads the file when it changes, but treats a missing or corrupt
 * file as an empty one. This class reads the file's list of keys to say what is wrong. Thread-safe; blocks.
 */
public record KerberosKeytab(Path file, KerberosPrincipal principal) {
    private static final int FORMAT = 0x0502;
    private static final int MAX_BYTES = 4 << 20;
    private static final int MAX_LISTED = 10;

    /** What the file says about a key; {@code type} is the number of its encryption type. */
    public record Key(String principal, long version, int type) {}

    /** Takes the options {@code keyTab} and {@code principal} of a JAAS entry; throws {@link KerberosException}. */
    public static KerberosKeytab of(String file, String principal) {
        return new KerberosKeytab(
                Path.of(file.replaceFirst("(?i)^FILE:", "")).toAbsolutePath(), KerberosConf.principal(principal));
    }

    /** Returns the JDK's view of the keys. */
    public KeyTab credential() {
        return KeyTab.getInstance(principal, file.toFile());
    }

    /** Throws {@link KerberosException} unless the file has a key of the principal that the JDK can use. */
    public void check() {
        List<Key> all = read();
        if (credential().getKeys(principal).length > 0) {
            return;
        }
        List<Key> own = own(all);
        if (!own.isEmpty()) {
            throw problem("has only keys of the encryption type " + types(own) + " for " + principal
                    + ", which Java does not allow; export AES keys");
        }
        String others =
                all.stream().map(Key::principal).distinct().limit(MAX_LISTED).collect(Collectors.joining(", "));
        throw problem("has no key for the principal " + principal + "; it has "
                + (others.isEmpty() ? "no keys at all" : "keys for " + others));
    }

    /** Returns the principal's keys; throws {@link KerberosException} if the file is unreadable. */
    public List<Key> keys() {
        return own(read());
    }

    /** Lists the versions of keys, for a message. */
    public static String versions(List<Key> keys) {
        return keys.stream()
                .map(Key::version)
                .distinct()
                .sorted()
                .map(String::valueOf)
                .collect(Collectors.joining(", "));
    }

    /** Lists the encryption types of keys, for a message. */
    public static String types(List<Key> keys) {
        return keys.stream().map(key -> typeName(key.type())).distinct().collect(Collectors.joining(", "));
    }

    /** Returns the name that {@code klist -e} prints for an encryption type. */
    public static String typeName(int type) {
        return switch (type) {
            case 16 -> "des3-cbc-sha1";
            case 17 -> "aes128-cts-hmac-sha1-96";
            case 18 -> "aes256-cts-hmac-sha1-96";
            case 19 -> "aes128-cts-hmac-sha256-128";
            case 20 -> "aes256-cts-hmac-sha384-192";
            case 23 -> "arcfour-hmac";
            case 25 -> "camellia128-cts-cmac";
            case 26 -> "camellia256-cts-cmac";
            default -> "number " + type;
        };
    }

    /** The JDK ignores case too. */
    private List<Key> own(List<Key> keys) {
        return keys.stream()
                .filter(key -> key.principal().equalsIgnoreCase(principal.getName()))
                .toList();
    }

    private List<Key> read() {
        ByteBuffer bytes;
        try (InputStream in = Files.newInputStream(file)) {
            bytes = ByteBuffer.wrap(in.readNBytes(MAX_BYTES));
        } catch (IOException e) {
            throw problem("does not exist or is not readable");
        }
        try {
            if (bytes.getShort() == FORMAT) {
                return entries(bytes);
            }
        } catch (BufferUnderflowException | IndexOutOfBoundsException e) {
            // reported below, like another format
        }
        throw problem("is corrupt or no keytab; check it with klist -k");
    }

    /** Each entry follows its length. A negative length marks a deleted entry, and 0 the end. */
    private static List<Key> entries(ByteBuffer bytes) {
        List<Key> keys = new ArrayList<>();
        int length;
        while (bytes.hasRemaining() && (length = bytes.getInt()) != 0) {
            ByteBuffer entry = take(bytes, length < 0 ? -length : length);
            if (length > 0) {
                keys.add(key(entry));
            }
        }
        return keys;
    }

    private static Key key(ByteBuffer entry) {
        int components = entry.getShort();
        StringJoiner name = new StringJoiner("/", "", "@" + UTF_8.decode(counted(entry)));
        for (int i = 0; i < components; i++) {
            name.add(UTF_8.decode(counted(entry)));
        }
        take(entry, 2 * Integer.BYTES); // the type of the name, and a time
        int shortVersion = Byte.toUnsignedInt(entry.get());
        int type = entry.getShort();
        counted(entry); // the key itself
        long version = entry.remaining() >= Integer.BYTES ? Integer.toUnsignedLong(entry.getInt()) : 0;
        return new Key(name.toString(), version == 0 ? shortVersion : version, type);
    }

    private static ByteBuffer counted(ByteBuffer bytes) {
        return take(bytes, Short.toUnsignedInt(bytes.getShort()));
    }

    private static ByteBuffer take(ByteBuffer bytes, int length) {
        ByteBuffer part = bytes.slice(bytes.position(), length);
        bytes.position(bytes.position() + length);
        return part;
    }

    private KerberosException problem(String what) {
        return new KerberosException("the keytab " + file + " " + what);
    }
}
