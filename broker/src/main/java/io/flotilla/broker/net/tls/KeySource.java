package io.flotilla.broker.net.tls;

import io.flotilla.broker.config.listeners.ListenerSettings;
import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.config.read.Secret;
import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.FileSystem;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The content of a key or certificate file at one moment, or the text of a property that stands in for the file.
 *
 * @param name the property, and its file if it has one, for messages
 * @param content one character for each byte
 */
public record KeySource(String name, String content) {
    private static final int MAX_BYTES = 16 << 20;
    private static final String JKS_MAGIC = "\u00fe\u00ed\u00fe\u00ed";
    private static final String JCEKS_MAGIC = "\u00ce\u00ce\u00ce\u00ce";

    /** Reads whichever of the two properties is set; null if neither is. Blocks. */
    static @Nullable KeySource read(
            ListenerSettings settings, Property<String> location, Property<Secret> inline, FileSystem files)
            throws IOException {
        Secret text = settings.get(inline);
        if (text != null) {
            return new KeySource(settings.key(inline), text.reveal());
        }
        String file = settings.get(location);
        if (file == null) {
            return null;
        }
        return read(file, settings.key(location), files);
    }

    /** Reads the file that a property names. Blocks. */
    public static KeySource read(String file, String property, FileSystem files) throws IOException {
        String name = file + " (" + property + ")";
        try (FileHandle handle = files.open(Path.of(file), FileSystem.Access.READ)) {
            ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(handle.size(), MAX_BYTES));
            handle.read(bytes, 0);
            return new KeySource(name, new String(bytes.array(), StandardCharsets.ISO_8859_1));
        } catch (NoSuchFileException e) {
            throw new IOException(name + " does not exist", e);
        } catch (AccessDeniedException e) {
            throw new IOException(name + " is not readable by the user who runs the broker", e);
        } catch (IOException e) {
            throw new IOException(name + " cannot be read: " + e.getMessage(), e);
        }
    }

    boolean isPem() {
        return !content.startsWith(JKS_MAGIC) && !content.startsWith(JCEKS_MAGIC) && Pem.hasBlock(content);
    }

    /** Returns the type of key store that the content starts like; null for none. */
    @Nullable
    String storeType() {
        if (content.startsWith(JKS_MAGIC)) {
            // The same format as JKS, but it also finds aliases with capitals.
            return "CaseExactJKS";
        }
        if (content.startsWith(JCEKS_MAGIC)) {
            return "JCEKS";
        }
        boolean derSequence = content.startsWith("0");
        return derSequence ? "PKCS12" : null;
    }

    List<X509Certificate> pemCertificates() throws IOException {
        try {
            return Pem.certificates(content);
        } catch (IOException e) {
            throw blame(e);
        }
    }

    byte[] bytes() {
        return content.getBytes(StandardCharsets.ISO_8859_1);
    }

    /** Returns the failure with this source's name in front of its message. */
    IOException blame(IOException failure) {
        return new IOException(name + " " + failure.getMessage(), failure);
    }

    @Override
    public String toString() {
        return name;
    }
}
