package io.flotilla.cli.access.dump;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.cli.options.CommandException;
import io.flotilla.client.admin.StoredCredential;
import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.CharacterCodingException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * The SCRAM users of one Kafka cluster, collected from files in any order. Skips prompts, log messages and other lines without
 * credentials. Bad input is a {@link CommandException}. For one thread.
 */
@NullMarked
public final class UserDump {
    private static final String SOURCES = "give the output of `kafka-dump-log.sh --cluster-metadata-decoder`, or of"
            + " `kafka-configs.sh --zookeeper HOST:PORT --describe --entity-type users`";
    private static final Pattern CREDENTIAL_PART = Pattern.compile("(?i)CREDENTIAL_RECORD\"|(stored|server)_?key[\"=]");
    /** A binary file has a zero byte this early, and may have no line that fits into the heap. */
    private static final int SNIFFED_BYTES = 512;

    private final MetadataDump kraft = new MetadataDump();
    private final ZooKeeperEntries zooKeeper = new ZooKeeperEntries();

    /** Reads one file line by line: the dump of an idle cluster grows by about 500 MB a week. */
    public void read(String file, InputStream content) throws IOException {
        InputStream in = new BufferedInputStream(content);
        in.mark(SNIFFED_BYTES);
        String start = new String(in.readNBytes(SNIFFED_BYTES), ISO_8859_1);
        in.reset();
        if (start.indexOf('\0') >= 0) {
            throw notUtf8(file);
        }
        BufferedReader lines = new BufferedReader(new InputStreamReader(in, UTF_8.newDecoder()));
        kraft.startFile();
        zooKeeper.startFile();
        long number = 1;
        try {
            for (String line = lines.readLine(); line != null; line = lines.readLine(), number++) {
                accept(line);
            }
        } catch (CharacterCodingException e) {
            throw notUtf8(file);
        } catch (IllegalArgumentException e) {
            throw new CommandException(file + ":" + number + ": " + e.getMessage() + ". Nothing was imported.");
        }
    }

    private static CommandException notUtf8(String file) {
        return new CommandException(
                file + " is not UTF-8 text; if it is in UTF-16 or Latin-1, save it as UTF-8. Otherwise, " + SOURCES);
    }

    private void accept(String line) {
        if (line.indexOf('\0') >= 0) {
            throw new IllegalArgumentException("the line contains zero bytes; " + SOURCES);
        }
        if (!kraft.accept(line)
                && !zooKeeper.accept(line)
                && CREDENTIAL_PART.matcher(line).find()) {
            throw new IllegalArgumentException(
                    "the line has only part of an entry; save the output with > FILE, and do not edit it");
        }
    }

    /** Returns the current credentials by user, of which there is at least one. Reports what the files may lack as warnings. */
    public SortedMap<String, List<StoredCredential>> users(Consumer<String> warnings) {
        if (!kraft.isEmpty() && !zooKeeper.credentials().isEmpty()) {
            throw new CommandException(
                    "the files mix a metadata dump with ZooKeeper's entries; give only the one that Kafka uses now");
        }
        Map<CredentialId, StoredCredential> all = kraft.isEmpty() ? zooKeeper.credentials() : kraft.replay(warnings);
        if (all.isEmpty()) {
            throw new CommandException("found no SCRAM user; " + SOURCES);
        }
        SortedMap<String, List<StoredCredential>> users = new TreeMap<>();
        all.forEach((id, credential) ->
                users.computeIfAbsent(id.user(), first -> new ArrayList<>()).add(credential));
        users.values().forEach(credentials -> credentials.sort(Comparator.comparing(StoredCredential::mechanism)));
        if (users.keySet().stream().anyMatch(name -> name.contains("?"))) {
            warnings.accept(
                    "a name contains '?', which Kafka's tools print for characters outside their locale; run them with LC_ALL=C.UTF-8");
        }
        return users;
    }
}
