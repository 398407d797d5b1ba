package io.flotilla.cli.access.dump;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.cli.options.CommandException;
import io.flotilla.client.admin.StoredCredential;
import io.flotilla.wire.sasl.ScramMechanism;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Reads what Kafka's own tools printed. After the dump's snapshot, Kafka created dave, changed carol's SCRAM-SHA-512 password, removed
 * her SCRAM-SHA-256 credential, and deleted the user gone.
 */
final class UserDumpTest {
    private final List<String> warnings = new ArrayList<>();
    private final String dump = Files.readString(Path.of("src/test/resources/users/kafka-4.3-metadata.txt"));
    private final String configs = Files.readString(Path.of("src/test/resources/users/kafka-2.8-configs.txt"));
    private final String shell = Files.readString(Path.of("src/test/resources/users/kafka-2.8-shell.txt"));
    private final String[] sections = dump.split("(?=Dumping)", -1);
    private final String log = sections[0];
    private final String snapshot = sections[1];

    UserDumpTest() throws IOException {}

    @ParameterizedTest
    @CsvSource({"0,1,2", "0,2,1", "1,0,2", "1,2,0", "2,0,1", "2,1,0", "0,0,0"})
    void removalsAndReplacementsApplyInAnyOrderOfFiles(int first, int second, int third) throws IOException {
        assertCurrent(read(sections[first], sections[second], sections[third]));
        assertCurrent(read(sections[first] + sections[second] + sections[third]));
        assertThat(warnings).isEmpty();
    }

    @Test
    void theNewestSnapshotReplacesAllBeforeIt() throws IOException {
        String older = snapshot.replace("end offset: 19", "end offset: 17").replace("gone", "long gone");
        assertCurrent(read(segmentFrom(19), snapshot, older));
        assertCurrent(read(snapshot, log.replaceFirst("gone", "long gone")));
        assertThat(warnings).isEmpty();
    }

    @Test
    void anAbortedTransactionCreatesNoUser() throws IOException {
        assertThat(read(log.replace("END_TRANSACTION", "ABORT_TRANSACTION"))).doesNotContainKey("admin");
    }

    @Test
    void filesThatCouldReviveADeletedUserAreRefused() {
        refused("lacks the offsets 19 to 21", snapshot, segmentFrom(22));
        refused("cannot order", grep(dump));
        refused("cannot order", grep(log), grep(snapshot));
        refused("different record", log, log.replace("dave", "eve"));
        refused("mix", log, configs);
    }

    @Test
    void aPartialDumpGetsAWarning() throws IOException {
        assertCurrent(read(grep(log)));
        assertThat(read(snapshot)).containsKey("gone");
        assertThat(read(segmentFrom(19))).containsOnlyKeys("carol", "dave");
        assertThat(read(log, snapshot.substring(0, snapshot.indexOf("| offset: 13"))))
                .doesNotContainKey("admin");
        assertThat(warnings).hasSize(4).allMatch(warning -> warning.contains("filtered or partial"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16", "UTF-16LE", "ISO-8859-1"})
    void anotherEncodingIsRefused(Charset charset) {
        assertThatThrownBy(() -> read(charset, dump + "jürgen\n")).hasMessageContaining("save it as UTF-8");
    }

    @Test
    void aSavedTerminalSessionWorks() throws IOException {
        String text = "\ufeff" + ("$ kafka-dump-log.sh\n" + dump).replace("\n", " \r\n\r\n  ");
        assertCurrent(read(UTF_8, text));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            "mechanism":2      | "mechanism":258  | :13: the mechanism must be
            "mechanism":2      | "mechanism":1    | :13: both keys of SCRAM-SHA-256 must have 32 bytes
            "iterations":4096  | "iterations":1   | :13: the iterations must be
            "storedKey":"      | "storedKey":x    | :13: the payload is not valid JSON
            "storedKey":"      | "storedKey":"!   | :13: the salt and the keys must be in Base64
            "salt"             | "pepper"         | :13: the record has no salt
            "admin"            | ""               | :13: a user name must have
            "serverKey".*      | ''               | :13: the record is cut off
            offset: 8          | ''               | :13: the line has only part
            isvalid: true      | isvalid: false   | :3: the batch is corrupt
            """)
    void aBadLineIsNamedWithoutItsKeys(String pattern, String replacement, String message) {
        refused("users.txt" + message, dump.replaceFirst(pattern, replacement));
    }

    @Test
    void zooKeepersEntriesComeInTwoForms() throws IOException {
        Map<String, List<StoredCredential>> users = read(configs);
        assertThat(users).containsOnlyKeys("ann@example.com").isEqualTo(read(shell));
        assertThat(users.get("ann@example.com")).hasSize(2).allMatch(each -> accepts(each, "pencil"));
        refused("names no user", shell + grep(shell));
        refused("other keys", configs, configs.replace("4096", "4097"));
        refused("on one line", configs.replace(",server_key", "\n,server_key"));
    }

    @Test
    void theWrongKindOfFileGetsAdvice() {
        refused(
                "do not reveal keys",
                "SCRAM credential configs for user-principal 'a' are SCRAM-SHA-512=iterations=4096");
        refused("is not UTF-8 text", "\0\0\0\0");
        refused("found no SCRAM user", "");
    }

    private String segmentFrom(int offset) {
        return "Log starting offset: " + offset + "\n" + log.substring(log.indexOf("baseOffset: " + offset));
    }

    private static String grep(String text) {
        return text.lines().filter(line -> line.contains("SCRAM")).collect(Collectors.joining("\n"));
    }

    private static void assertCurrent(Map<String, List<StoredCredential>> users) {
        assertThat(users).containsOnlyKeys("admin", "carol", "dave", "zoë k");
        assertThat(users.get("carol")).singleElement().matches(each -> accepts(each, "second"));
    }

    private static boolean accepts(StoredCredential credential, String password) {
        ScramMechanism mechanism = credential.mechanism();
        byte[] salted = mechanism.saltedPassword(
                password, Base64.getDecoder().decode(credential.salt()), credential.iterations());
        return credential.serverKey().equals(Base64.getEncoder().encodeToString(mechanism.serverKey(salted)));
    }

    private void refused(String message, String... files) {
        assertThatThrownBy(() -> read(files))
                .isInstanceOf(CommandException.class)
                .message()
                .contains(message)
                .doesNotContainPattern("[A-Za-z0-9+/]{20}");
    }

    private Map<String, List<StoredCredential>> read(String... files) throws IOException {
        return read(UTF_8, files);
    }

    private Map<String, List<StoredCredential>> read(Charset charset, String... files) throws IOException {
        UserDump users = new UserDump();
        for (String file : files) {
            users.read("users.txt", new ByteArrayInputStream(file.getBytes(charset)));
        }
        return users.users(warnings::add);
    }
}
