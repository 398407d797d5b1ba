package io.flotilla.cli.access.dump;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.client.admin.StoredCredential;
import io.flotilla.wire.sasl.ScramMechanism;
import java.net.URLDecoder;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Reads the output of {@code kafka-configs --zookeeper}, and a ZooKeeper shell's {@code get /config/users/NAME} with its answer. */
@NullMarked
final class ZooKeeperEntries {
    private static final Pattern DESCRIBED = Pattern.compile("onfigs for user-principal '(.{0,1000}?)' are");
    private static final Pattern PATH = Pattern.compile("/config/users/([\\w.%-]+)");
    private static final Pattern CREDENTIAL = Pattern.compile("(SCRAM-SHA-(?:256|512))(?:=|\"\\s*:\\s*\")"
            + "salt=([^,]*),stored_key=([^,]*),server_key=([^,]*),iterations=(\\d{1,9})\\b");

    private final Map<CredentialId, StoredCredential> credentials = new HashMap<>();

    /** The user of the last path, until its node's JSON ends. */
    private @Nullable String nodeOwner;

    void startFile() {
        nodeOwner = null;
    }

    /**
     * Returns whether the line is an entry.
     *
     * @throws IllegalArgumentException if it is a bad one
     */
    boolean accept(String line) {
        Matcher described = DESCRIBED.matcher(line);
        if (described.find()) {
            add(described.group(1), line.substring(described.end()));
            return true;
        }
        Matcher path = PATH.matcher(line);
        if (path.find()) {
            nodeOwner = URLDecoder.decode(path.group(1), UTF_8);
        }
        int start = line.indexOf("\"SCRAM-");
        if (start >= 0) {
            if (nodeOwner == null) {
                throw new IllegalArgumentException(
                        "the entry names no user; put its path, /config/users/NAME, on the line before it");
            }
            add(nodeOwner, line.substring(start).replace("\\/", "/"));
        }
        if (line.contains("}")) {
            nodeOwner = null;
        }
        return start >= 0;
    }

    private void add(String user, String configs) {
        if (configs.contains("=iterations=")) {
            throw new IllegalArgumentException(
                    "Kafka's brokers do not reveal keys; run kafka-configs.sh with --zookeeper,"
                            + " or use `kafka-dump-log.sh --cluster-metadata-decoder`");
        }
        Matcher found = CREDENTIAL.matcher(configs);
        while (found.find()) {
            ScramMechanism mechanism = ScramMechanism.ofName(found.group(1)).orElseThrow();
            StoredCredential credential = new StoredCredential(
                    mechanism, Integer.parseInt(found.group(5)), found.group(2), found.group(3), found.group(4));
            StoredCredential other = credentials.put(new CredentialId(user, mechanism), credential);
            if (other != null && !other.equals(credential)) {
                throw new IllegalArgumentException(
                        "an earlier line has other keys for this user; keep only the current entry");
            }
        }
        String rest = found.replaceAll("");
        if (rest.contains("SCRAM") || rest.contains("_key=")) {
            throw new IllegalArgumentException(
                    "a credential needs SCRAM-SHA-256 or SCRAM-SHA-512, salt, stored_key, server_key and iterations on one line");
        }
    }

    Map<CredentialId, StoredCredential> credentials() {
        return credentials;
    }
}
