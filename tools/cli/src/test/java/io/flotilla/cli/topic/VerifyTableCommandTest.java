package io.flotilla.cli.topic;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.cli.CommandFixture;
import io.flotilla.client.FakeKafka;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeLogDirsRequest;
import io.flotilla.wire.message.DescribeLogDirsResponse;
import io.flotilla.wire.message.DescribeTablesRequest;
import io.flotilla.wire.message.DescribeTablesResponse;
import io.flotilla.wire.message.ListOffsetsRequest;
import io.flotilla.wire.message.ListOffsetsResponse;
import io.flotilla.wire.message.VerifyTableRequest;
import io.flotilla.wire.message.VerifyTableResponse;
import io.flotilla.wire.message.VerifyTableResponse.Difference;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code flotilla topic verify-table}: its exit code and output for the leaders' answers. */
class VerifyTableCommandTest extends CommandFixture {
    @Test
    void compactedAndPendingRecordsAreNoDifference() throws IOException {
        assertThat(verify("orders", List.of())).as(this::err).isZero();
        assertThat(out()).contains("No difference in 14 records; the table is yet to get 4 offsets");
    }

    @ParameterizedTest
    @ValueSource(strings = {"missing", "doubled", "extra", "changed"})
    void aDifferenceInOnePartitionExitsWithOne(String kind) throws IOException {
        assertThat(verify("orders", List.of(new Difference(kind, 2, 5)))).isEqualTo(1);
        assertThat(err()).contains("flotilla.orders differs", "orders-1: 2 " + kind + " rows, the first at offset 5");
        assertThat(out()).doesNotContain("No difference");
    }

    @Test
    void jsonKeepsTheExitCode() throws IOException {
        assertThat(verify("orders --json", List.of(new Difference("missing", 1, 5))))
                .isEqualTo(1);
        assertThat(out()).startsWith("{").contains("orders-1: 1 missing row, the first at offset 5");
    }

    private int verify(String arguments, List<Difference> inPartitionOne) throws IOException {
        try (FakeKafka kafka = new FakeKafka().topic("orders", 2)) {
            kafka.on(
                    ApiKey.LIST_OFFSETS,
                    ListOffsetsRequest.class,
                    request -> ListOffsetsResponse.builder().build());
            kafka.on(
                    ApiKey.DESCRIBE_LOG_DIRS,
                    DescribeLogDirsRequest.class,
                    request -> DescribeLogDirsResponse.builder()
                            .errorCode(ErrorCode.CLUSTER_AUTHORIZATION_FAILED.code())
                            .build());
            kafka.on(
                    ApiKey.DESCRIBE_TABLES,
                    DescribeTablesRequest.class,
                    request -> DescribeTablesResponse.builder()
                            .tables(List.of(new DescribeTablesResponse.Table(
                                    "orders", "flotilla.orders", 0, 0, 0, -1, "", 0, -1, "")))
                            .build());
            kafka.on(
                    ApiKey.VERIFY_TABLE,
                    VerifyTableRequest.class,
                    request -> VerifyTableResponse.builder()
                            .nextOffset(10)
                            .tableOffset(10)
                            .lastStableOffset(12)
                            .equal(7)
                            .compacted(1)
                            .differences(request.partition() == 1 ? inPartitionOne : List.of())
                            .build());
            return flotilla(("topic verify-table " + arguments + " -b " + kafka.bootstrap()).split(" ", -1));
        }
    }
}
