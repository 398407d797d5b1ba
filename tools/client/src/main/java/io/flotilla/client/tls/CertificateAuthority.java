package io.flotilla.client.tls;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A certificate authority for a local cluster or a test. Its key exists only in this object. Each certificate takes one run of the JDK's
 * {@code keytool}, about half a second. Thread-safe.
 */
public final class CertificateAuthority {
    private static final String CA = "ca";
    private static final String ISSUED = "issued";
    private static final int CA_DAYS = 3650;

    /** Protects nothing: keytool demands one, and its file lives for a moment in a directory that only the owner can open. */
    private static final String PASSWORD = "temporary";

    private final Identity own;

    /**
     * A private key with its certificates.
     *
     * @param chain the key's own certificate first
     */
    public record Identity(PrivateKey key, List<X509Certificate> chain) {
        /** Returns key and chain as one PEM file, for {@code ssl.keystore.location}. */
        public String pem() {
            return keyPem() + chainPem();
        }

        /** Returns the key as unencrypted PKCS#8. */
        public String keyPem() {
            return block("PRIVATE KEY", key.getEncoded());
        }

        public String chainPem() {
            return chain.stream().map(CertificateAuthority::pem).collect(Collectors.joining());
        }

        /** Returns the content of a key store file of type PKCS12 or JKS. */
        public byte[] keyStore(String type, String password) throws IOException {
            try {
                KeyStore store = KeyStore.getInstance(type);
                store.load(null, null);
                store.setKeyEntry(CA, key, password.toCharArray(), chain.toArray(Certificate[]::new));
                ByteArrayOutputStream out = new ByteArrayOutputStream();
                store.store(out, password.toCharArray());
                return out.toByteArray();
            } catch (GeneralSecurityException e) {
                throw new IOException("cannot create a " + type + " key store: " + e.getMessage(), e);
            }
        }

        @Override
        public String toString() {
            return chain.get(0).getSubjectX500Principal().getName();
        }
    }

    private CertificateAuthority(Identity own) {
        this.own = own;
    }

    /** Creates an authority that is valid for ten years, with a subject such as {@code CN=Flotilla CA}. */
    public static CertificateAuthority create(String subject) throws IOException {
        List<String> options = List.of("-ext", "bc:c", "-ext", "ku:c=keyCertSign,cRLSign");
        return new CertificateAuthority(generate(new byte[0], CA, subject, CA_DAYS, options));
    }

    /** Returns the authority's certificate, which clients and brokers must trust. */
    public String pem() {
        return own.chainPem();
    }

    /**
     * Issues a certificate that is good for both a server and a client.
     *
     * @param hosts the DNS names and IP addresses of a server; empty for a client
     */
    public Identity issue(String subject, List<String> hosts, int days) throws IOException {
        List<String> options = new ArrayList<>(
                List.of("-signer", CA, "-ext", "ku:c=digitalSignature", "-ext", "eku=serverAuth,clientAuth"));
        if (!hosts.isEmpty()) {
            options.add("-ext");
            options.add(hosts.stream()
                    .map(host -> (host.matches("[\\d.]+|.*:.*") ? "ip:" : "dns:") + host)
                    .collect(Collectors.joining(",", "san=", "")));
        }
        return generate(own.keyStore("JKS", PASSWORD), ISSUED, subject, days, options);
    }

    private static Identity generate(byte[] signer, String alias, String subject, int days, List<String> options)
            throws IOException {
        Path directory = Files.createTempDirectory("flotilla-ca");
        Path file = directory.resolve("store.jks");
        try {
            if (signer.length > 0) {
                Files.write(file, signer);
            }
            List<String> arguments = new ArrayList<>(List.of("-genkeypair", "-keyalg", "EC", "-alias", alias));
            arguments.addAll(List.of("-keystore", file.toString(), "-storetype", "JKS"));
            arguments.addAll(List.of("-storepass", PASSWORD, "-keypass", PASSWORD, "-dname", subject));
            // An hour early, for clocks that differ.
            arguments.addAll(List.of("-startdate", "-1H", "-validity", Integer.toString(days)));
            arguments.addAll(options);
            keytool(arguments);
            KeyStore store = KeyStore.getInstance("JKS");
            store.load(new ByteArrayInputStream(Files.readAllBytes(file)), PASSWORD.toCharArray());
            return new Identity(
                    (PrivateKey) store.getKey(alias, PASSWORD.toCharArray()),
                    Arrays.stream(store.getCertificateChain(alias))
                            .map(X509Certificate.class::cast)
                            .toList());
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot read what keytool wrote: " + e.getMessage(), e);
        } finally {
            Files.deleteIfExists(file);
            Files.delete(directory);
        }
    }

    private static void keytool(List<String> arguments) throws IOException {
        Path tool = Path.of(System.getProperty("java.home"), "bin", "keytool");
        List<String> command =
                new ArrayList<>(List.of(tool.toString(), "-J-XX:TieredStopAtLevel=1", "-J-XX:+UseSerialGC"));
        command.addAll(arguments);
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), Charset.defaultCharset());
        try {
            if (process.waitFor() != 0) {
                throw new IOException("keytool could not create a certificate: " + output.strip());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while keytool ran");
        }
    }

    /** Returns a certificate as PEM text. */
    public static String pem(X509Certificate certificate) {
        try {
            return block("CERTIFICATE", certificate.getEncoded());
        } catch (CertificateEncodingException e) {
            throw new IllegalStateException(e);
        }
    }

    private static String block(String label, byte[] content) {
        String lines = Base64.getMimeEncoder(64, "\n".getBytes(StandardCharsets.US_ASCII))
                .encodeToString(content);
        return "-----BEGIN " + label + "-----\n" + lines + "\n-----END " + label + "-----\n";
    }
}
