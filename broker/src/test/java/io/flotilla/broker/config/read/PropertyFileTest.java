package io.flotilla.broker.config.read;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Named.named;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.ConfigException;
import io.flotilla.broker.config.properties.BrokerProperties;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Properties files as people save and type them. */
class PropertyFileTest {
    private static final String TEXT = "node.id=1\n# Größe\nbroker.rack=z\\u00fcrich\nlog.dirs=a,\\\n  b\n";
    private static final String BOM = "\ufeff";

    @TempDir
    Path dir;

    static Stream<Named<byte[]>> saved() {
        return Stream.of(
                named("UTF-8", TEXT.getBytes(UTF_8)),
                named("UTF-8 with BOM", (BOM + TEXT).getBytes(UTF_8)),
                named(
                        "two files with BOM, joined",
                        TEXT.replace("# G", BOM + "# G").getBytes(UTF_8)),
                named("Latin-1", TEXT.replace("\\u00fc", "ü").getBytes(ISO_8859_1)),
                named("CR", TEXT.replace('\n', '\r').getBytes(UTF_8)),
                named(
                        "no-break spaces around a line",
                        TEXT.replace("node.id=1", "\u00a0node.id=1\u00a0").getBytes(ISO_8859_1)),
                named("a line repeated", (TEXT + "node.id = 1\n").getBytes(UTF_8)));
    }

    @ParameterizedTest
    @MethodSource("saved")
    void theEncodingChangesNothing(byte[] bytes) throws IOException {
        assertThat(load(bytes).explicit())
                .isEqualTo(Map.of("node.id", "1", "broker.rack", "zürich", "log.dirs", "a,b"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16", "UTF-16LE", "x-UTF-16LE-BOM", "UTF-32"})
    void aWideEncodingIsRefused(Charset encoding) {
        assertThatThrownBy(() -> load(TEXT.getBytes(encoding)))
                .hasMessageContainingAll("server.properties:1: ", "UTF-16", "save the file as UTF-8");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "node.id=1\nssl.key.password=s3crüt",
                "node.id=1\nssl.key.password=s3crà",
                "node.id=1\nssl.key.password=s3cr\u00a0",
                "ssl.key.password=s3cr\\\n#東",
                "# a\\\nssl.key.password=s3cr😀"
            })
    void utf8OutsideACommentIsRefusedWithoutQuotingIt(String text) {
        assertThatThrownBy(() -> load(text.getBytes(UTF_8)))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("server.properties:2: ", "Latin-1", "write it as an escape")
                .hasMessageNotContaining("s3cr");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ISO-8859-1", "UTF-8"})
    void aClientsFileMeansWhatItMeansToKafka(Charset encoding) throws IOException {
        Path file = Files.writeString(dir.resolve("client.properties"), "ssl.key.password=süß\\u6771", encoding);

        assertThat(PropertyFile.readClient(file).get("ssl.key.password").value())
                .isEqualTo(Utils.loadProps(file.toString()).getProperty("ssl.key.password"));
    }

    @Test
    void aClientsFileThatDeclaresUtf8MustBeAscii() throws IOException {
        Path file = Files.writeString(dir.resolve("client.properties"), BOM + "ssl.key.password=süß");
        assertThatThrownBy(() -> PropertyFile.readClient(file))
                .hasMessageContainingAll("client.properties:1: ", "Latin-1");

        Files.writeString(file, BOM + "ssl.key.password=sweet\n# süß");
        assertThat(PropertyFile.readClient(file)).containsOnlyKeys("ssl.key.password");
    }

    @Test
    void aFileOfUsersMustBeUtf8() {
        assertThat(UserPasswords.ofFile((BOM + "ann=süß").getBytes(UTF_8), "users")
                        .get("ann")
                        .reveal())
                .isEqualTo("süß");
        assertThatThrownBy(() -> UserPasswords.ofFile("ann=x\nbob=süß".getBytes(ISO_8859_1), "users"))
                .hasMessage("users:2: the line is not UTF-8; save the file as UTF-8");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = """
            log.dirs="data/server"               | quotation marks are part of the value
            log.dirs=a, 'b'                      | quotation marks are part of the value
            log.dir=`data`                       | quotation marks are part of the value
            listeners="PLAINTEXT://:9092"        | quotation marks are part of the value
            log.dirs=data/server # the big disk  | a comment after a value
            log.dirs=data/server // the big disk | a comment after a value
            broker.rack=a ; first floor          | a comment after a value
            num.partitions=3 #three              | a comment after a value
            num.replica.fetchers=3 # three       | a comment after a value
            log.dirs=~/flotilla                  | ~ is not expanded
            log.dirs=/a,~alice/b                 | ~ is not expanded
            log.dirs=/home/$USER/data            | variables are not expanded
            log.dir=${base}/data                 | variables are not expanded
            log.dirs=%APPDATA%/data              | variables are not expanded
            log.dirs=C:\\kafka\\data             | a single backslash is dropped
            log.dirs=/a;/b                       | separated by commas
            log.dir=/a,/b                        | list several directories in log.dirs
            ; a comment                          | a comment starts with #
            """)
    void aHabitFromAnotherFormatGetsItsLineAndCause(String line, String cause) {
        assertThatThrownBy(() -> load(("node.id=1\n" + line).getBytes(UTF_8)))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("server.properties:2: ", cause);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = """
            /disks/\\$A \\#1   | /disks/$A #1
            \\~/old            | ~/old
            C:\\\\kafka        | C:\\kafka
            /my data/c#/a~b    | /my data/c#/a~b
            /home/o'brien/100% | /home/o'brien/100%
            """)
    void unusualNamesStayPossible(String typed, String directory) throws IOException {
        assertThat(load(("node.id=1\nlog.dirs=" + typed).getBytes(UTF_8)).get(BrokerProperties.LOG_DIRS))
                .containsExactly(directory);
    }

    private BrokerConfig load(byte[] bytes) throws IOException {
        return BrokerConfig.load(Files.write(dir.resolve("server.properties"), bytes), Map.of());
    }
}
