package io.flotilla.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.cli.cluster.HeapSize;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What holds for every command: usage, help, exit codes and messages. */
class FlotillaTest extends CommandFixture {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            ``                                       | Name a command.
            topik list                               | Did you mean: flotilla topic?
            topic                                    | Say what to do: create, list, describe, explain, alter, trim, delete, restore, verify-remote or verify-table.
            topic create                             | Missing required parameter: 'TOPIC'
            topic create t --partitions 0            | --partitions must be 1 to 2147483647, but was 0
            topic create t --partitions many         | 'many' is not a whole number; write it in digits, such as 3
            topic create t --partitions 3000000000   | '3000000000' is not a whole number from -2147483648 to 2147483647
            topic list --json=maybe                  | 'maybe' is not allowed; use one of true, false
            topic create t --replication-factor 99999| --replication-factor must be 1 to 32767
            topic list --bootstrap nowhere           | 'nowhere' has no port; write host:port
            topic list --frobnicate                  | Unknown option: '--frobnicate'
            produce t --acks 2                       | '2' is none of all, 1 and 0
            produce t --compression rar              | --compression
            consume t --offset 3                     | --offset needs --partition
            consume t --offset 3 --partition 0 --from-beginning | exclude each other
            consume t --group g --partition 0        | the group assigns
            consume t --max-messages 0               | --max-messages must be 1 or more
            consume t --format %q                    | unknown '%q' in the format
            consume t --format a%                    | '%' at the end of the format
            cluster                                  | Say what to do: start, stop, status, pids, health, test, rebalance, replicate, restore or config.
            cluster test --minutes 0                 | --minutes must be above 0
            cluster test --minutes ten               | 'ten' is not a number of minutes, or a duration
            cluster test --minutes 1f                | '1f' is not a number
            cluster status --dir . -b 127.0.0.1:1    | --dir goes with none of
            cluster test -c retention.ms=1           | the final read needs every record
            cluster start --brokers 8                | --brokers must be 1 to 7, but was 8
            cluster start --heap 512                 | '512' is less than 16 MiB; write it with a unit
            cluster start --heap lots                | 'lots' is not a size
            cluster start --broke 1                  | Did you mean: --brokers?
            topic creat t                            | Did you mean: flotilla topic create
            topic list -b SSL://127.0.0.1:1          | SSL needs --command-config
            topic list --command-config /no/such     | /no/such: does not exist or is not readable
            cluster start --set num.partitions       | --set takes NAME=VALUE
            user                                     | Say what to do: list, create, import or delete.
            user create alice                        | The password is empty
            user create alice --out alice.properties | --out copies from --command-config
            acl create --topic t --producer          | Name the user
            acl create --user a --topic t            | Name the rights
            acl create --user a --group g --operation write | WRITE does not apply to a GROUP
            acl create --user a --topic t --producer --host app.example | do not match host names
            acl create --user a --topic t --operation eat   | 'eat' is not an operation
            acl create --principal sales --topic t --producer | User:NAME or Group:NAME
            acl list --user a --principal Group:b    | exclude each other
            acl explain --user a                     | Name a resource
            acl explain --member-of a --topic t      | needs --user
            acl explain --topic t --host 10.0.0.0/8  | one IP address
            acl delete                               | Name a user or a resource.
            quota create producer_byte_rate=1        | Name whom the quota limits
            quota list --user a --default-user       | exclude each other
            cluster start --base-port 65000          | --base-port must be 1 to
            partition                                | Say what to do: explain, move, recover or verify.
            partition recover                        | Name the partitions, or say --all.
            partition recover --all orders-0         | Name the partitions, or say --all.
            partition recover orders                 | 'orders' is not a partition; write TOPIC-N
            partition verify orders-0 orders         | 'orders' is not a partition; write TOPIC-N
            partition recover --all --yes            | --yes needs --unsafe
            partition explain                        | Missing required parameter: 'TOPIC-N'
            partition explain orders                 | 'orders' is not a partition; write TOPIC-N, such as orders-0
            partition explain orders-x               | 'orders-x' is not a partition
            partition explain -1                     | TOPIC-N
            group                                    | Say what to do: list, describe, explain, alter, pause, resume, seek, export, redrive, restore, delete-offsets or delete.
            group list --type queue                  | 'queue' is not allowed; use one of
            group describe g --members --settings    | exclude each other
            group alter g                            | Say what to change
            group seek g                             | Give exactly one of --to-start, --to-end, --to-time, --to-offset, --shift-by, --from-file.
            group seek g --to-start --to-offset 1    | Give exactly one of
            group alter g -c paused=true             | Use `flotilla group pause`
            group seek g --to-offset -1              | --to-offset must be 0 or more
            group seek g --to-time yesterday         | 'yesterday' is not a time; write 2026
            group seek g --to-end --partition 0      | --partition needs --topic
            group seek g --to-end --create share     | --create needs --topic
            topic alter t                            | Say what to change
            topic alter t -p 0                       | --partitions must be 1 to
            topic alter t -c retention.ms            | KEY=VALUE
            topic trim t                             | Give exactly one of --before-offset, --before-time, --all.
            topic trim t --all=false                 | Give exactly one of
            topic trim t --before-offset -1          | --before-offset must be 0 or more
            partition move t-0                       | Give exactly one of --to, --cancel.
            partition move t-0 --to 1,1              | --to names a broker twice
            produce t -H name                        | --header takes NAME=VALUE
            produce t --tombstones                   | --tombstones needs --key-separator
            produce t --json -k :                    | exclude each other
            produce t --keep-partitions              | --keep-partitions needs --json
            consume t --last 3 --from-time 1h        | exclude each other
            consume t --json -f %k                   | exclude each other
            consume t --share s --group g            | exclude each other
            consume t --share s --from-beginning     | flotilla group seek
            consume t --search x --group g           | do not work in a group
            consume t --until-time 1h --share s      | do not work in a group
            consume t --match regex                  | --match needs --search
            consume t --search ( --match regex       | The regular expression is invalid
            consume t --field a=                     | is not a condition
            consume t --until-time 1h                | --until-time in the past needs
            consume t --from-time 1h --until-time 2h | must be before --until-time
            consume t --until-end                    | --until-end needs
            transaction                              | Say what to do: list, describe or abort.
            transaction list --state open            | 'open' is not a state; use Empty, Ongoing,
            transaction list --state Empty --partition t-0 | exclude each other
            transaction abort                        | Name either a transactional id, or --partition and --start-offset.
            transaction abort a --partition t-0      | Name either a transactional id, or --partition and --start-offset.
            consume t --isolation committed          | READ_COMMITTED
            log                                      | Say what to do: dump or verify.
            log dump /no/such/file                   | /no/such/file does not exist
            log verify                               | Missing required parameter: 'DIR'
            """)
    void wrongUsageEndsWithTwoAndSaysWhy(String arguments, String message) {
        assertThat(flotilla(arguments.isEmpty() ? new String[0] : arguments.split(" ")))
                .isEqualTo(2);
        assertThat(err()).contains(message).doesNotContain("Exception");
        assertThat(out()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            topic delte t      | The closest command deletes data. Read first: flotilla topic delete --help
            group rm g         | The closest command deletes data. Read first: flotilla group delete --help
            topic ls           | Did you mean: flotilla topic list?
            acl ls --json      | Did you mean: flotilla acl list?
            topic LIST         | Did you mean: flotilla topic list?
            topic lsit         | Did you mean: flotilla topic list?
            topic desc t       | Did you mean: flotilla topic describe?
            topic details t    | Did you mean: flotilla topic describe?
            topic consume t    | Did you mean: flotilla consume?
            topic prodcue t    | Did you mean: flotilla produce?
            group reset g      | Did you mean: flotilla group seek?
            health             | Did you mean: flotilla cluster health?
            cluster get        | Did you mean: flotilla cluster config get?
            topic frobnicate   | Usage: flotilla topic
            """)
    void aMistypedCommandGetsTheOneHintThatFits(String arguments, String hint) {
        assertThat(flotilla(arguments.split(" "))).isEqualTo(2);
        assertThat(err().lines().toList().get(1)).startsWith(hint);
    }

    @ParameterizedTest
    @CsvSource({
        "topic delte t, delete",
        "topic details t, delete",
        "topic trm t, trim",
        "partition recovr t-0, recover",
        "cluster start --clea, --clean",
        "topic delete t --forc, --force"
    })
    void noHintSuggestsDestroyingData(String arguments, String destructive) {
        assertThat(flotilla(arguments.split(" "))).isEqualTo(2);
        assertThat(err().lines()).noneMatch(line -> line.startsWith("Did you mean") && line.contains(destructive));
    }

    @ParameterizedTest
    @CsvSource({"1GB, 1024m", "1g, 1024m", "1.5Gi, 1536m", "512 MiB, 512m", "512m, 512m", "268435456, 256m"})
    void heapSizesAreReadAsPeopleWriteThem(String text, String forTheJvm) {
        assertThat(new HeapSize().convert(text)).isEqualTo(forTheJvm);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--help",
                "cluster --help",
                "cluster start --help",
                "cluster stop --help",
                "cluster status --help",
                "cluster pids --help",
                "topic --help",
                "topic create --help",
                "topic list --help",
                "topic describe --help",
                "topic delete --help",
                "produce --help",
                "consume --help",
                "group --help",
                "group list --help",
                "group describe --help",
                "user create --help",
                "acl create --help",
                "quota create --help",
                "transaction list --help",
                "transaction describe --help",
                "transaction abort --help",
                "partition --help",
                "partition explain --help",
                "partition recover --help",
                "version --help",
                "help topic"
            })
    void everyCommandExplainsItself(String arguments) {
        assertThat(flotilla(arguments.split(" "))).isZero();
        assertThat(out()).startsWith("Usage: flotilla").hasLineCount(out().split("\n").length);
        assertThat(out().lines()).allSatisfy(line -> assertThat(line).hasSizeLessThanOrEqualTo(100));
    }

    @Test
    void helpIsThereForTheCommandsOfACommand() {
        assertThat(flotilla("help", "topic", "create")).isZero();
        assertThat(out()).startsWith("Usage: flotilla topic create");
    }

    @ParameterizedTest
    @ValueSource(strings = {"version", "--version", "-V"})
    void versionNamesTheJavaToo(String argument) {
        assertThat(flotilla(argument)).isZero();
        assertThat(out()).startsWith("Flotilla ").contains("Java " + System.getProperty("java.version"));
    }

    @Test
    void aClusterThatIsNotThereIsAFailureNotAFault() {
        assertThat(flotilla("topic", "list", "--bootstrap", "127.0.0.1:1")).isEqualTo(1);
        assertThat(err()).contains("flotilla: cannot connect to 127.0.0.1:1").contains("flotilla cluster start");
    }

    /** The first broker of a cluster on this machine may be the one that is down. */
    @Test
    void everyAddressThatWasTriedIsNamed() {
        assertThat(flotilla("topic", "list", "--bootstrap", "127.0.0.1:1,a..b:9092"))
                .isEqualTo(1);
        assertThat(err())
                .startsWith("flotilla: cannot connect to 127.0.0.1:1: Connection refused\n"
                        + "flotilla: cannot connect to a..b:9092: there is no host of that name\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"version", "--help", "topic --help", "help topic", "cluster status"})
    void outputThatCannotBeWrittenIsAFailure(String arguments) {
        OutputStream full = new OutputStream() {
            @Override
            public void write(int b) throws IOException {
                throw new IOException("No space left on device");
            }
        };
        assertThat(Flotilla.run(InputStream.nullInputStream(), full, err, arguments.split(" ")))
                .isEqualTo(1);
        assertThat(err()).isEqualTo("flotilla: cannot write the output: No space left on device\n");
    }
}
