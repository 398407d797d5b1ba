package io.flotilla.client.admin;

import io.flotilla.client.ClientException;
import io.flotilla.client.admin.ClusterState.Disk;
import io.flotilla.client.connection.BrokerProbe;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.tables.IcebergTable;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.ApiRequest;
import io.flotilla.wire.message.DescribeBackupRequest;
import io.flotilla.wire.message.DescribeBackupResponse;
import io.flotilla.wire.message.DescribeBrokerStatusRequest;
import io.flotilla.wire.message.DescribeBrokerStatusResponse;
import io.flotilla.wire.message.DescribeExpiredRequest;
import io.flotilla.wire.message.DescribeExpiredResponse;
import io.flotilla.wire.message.DescribeLogDirsRequest;
import io.flotilla.wire.message.DescribeLogDirsResponse;
import io.flotilla.wire.message.DescribeMemoryRequest;
import io.flotilla.wire.message.DescribeMemoryResponse;
import io.flotilla.wire.message.DescribeMirrorsRequest;
import io.flotilla.wire.message.DescribeMirrorsResponse;
import io.flotilla.wire.message.DescribeRemoteRequest;
import io.flotilla.wire.message.DescribeRemoteResponse;
import io.flotilla.wire.message.DescribeReplicasRequest;
import io.flotilla.wire.message.DescribeReplicasResponse;
import io.flotilla.wire.message.DescribeTablesRequest;
import io.flotilla.wire.message.ListBlockedQueuesRequest;
import io.flotilla.wire.message.ListBlockedQueuesResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** One broker's answers to the health check. Parts that its release lacks are empty. */
@NullMarked
final class BrokerReport {
    final DescribeReplicasResponse replicas;
    final DescribeBrokerStatusResponse status;
    final List<Disk> disks;
    final List<BlockedQueue> blockedQueues;
    final List<KeptJobs> keptJobs;
    final List<DescribeExpiredResponse.Loss> groupLosses;
    final DescribeMemoryResponse memory;
    final List<DescribeMirrorsResponse.Link> mirrors;
    final List<IcebergTable> tables;
    final List<DescribeBackupResponse.Alert> backupAlerts;
    final @Nullable String storeProblem;

    /** The part that failed, if any. The later parts are then empty too, since each would wait as long. */
    final List<String> unread = new ArrayList<>();

    private final BrokerProbe probe;

    /** Asks the broker. Throws {@link ClientException} unless it describes at least its replicas. */
    BrokerReport(KafkaClient client, BrokerProbe probe, boolean brief) {
        this.probe = probe;
        replicas = ReplicaReports.describe(client, probe, new DescribeReplicasRequest(null, brief));
        status = ask(DescribeBrokerStatusRequest.builder().build())
                .filter(response -> response.errorCode() == ErrorCode.NONE.code())
                .orElse(DescribeBrokerStatusResponse.builder()
                        .links(Reachability.linksOf(replicas))
                        .build());
        disks = ask(new DescribeLogDirsRequest(List.of(), true))
                .map(dirs -> disks(client, dirs))
                .orElse(List.of());
        Optional<ListBlockedQueuesResponse> queues =
                ask(ListBlockedQueuesRequest.builder().build());
        blockedQueues = queues.map(BlockedQueue::in).orElse(List.of());
        keptJobs = queues.map(KeptJobs::in).orElse(List.of());
        memory = ask(DescribeMemoryRequest.builder().build())
                .orElse(DescribeMemoryResponse.builder().build());
        mirrors = ask(new DescribeMirrorsRequest(null, false))
                .map(DescribeMirrorsResponse::links)
                .orElse(List.of());
        storeProblem = ask(new DescribeRemoteRequest(List.of()))
                .map(DescribeRemoteResponse::problem)
                .orElse(null);
        backupAlerts = ask(DescribeBackupRequest.builder().onlyAlerts(true).build())
                .map(DescribeBackupResponse::alerts)
                .orElse(List.of());
        tables = ask(new DescribeTablesRequest("")).map(IcebergTable::in).orElse(List.of());
        groupLosses = ask(new DescribeExpiredRequest("", true))
                .map(DescribeExpiredResponse::losses)
                .orElse(List.of());
    }

    private <R extends ApiMessage> Optional<R> ask(ApiRequest<R> request) {
        try {
            return unread.isEmpty() ? probe.askIfSupported(request) : Optional.empty();
        } catch (ClientException e) {
            unread.add("all of broker " + probe.id() + ": " + e.getMessage());
            return Optional.empty();
        }
    }

    private List<Disk> disks(KafkaClient client, DescribeLogDirsResponse dirs) {
        client.check(
                dirs.errorCode(),
                "describing the log directories of broker " + probe.id(),
                null,
                Operation.DESCRIBE.onCluster());
        return dirs.results().stream()
                .map(dir -> new Disk(
                        dir.logDir(),
                        dir.errorCode() != ErrorCode.NONE.code(),
                        dir.isSlow(),
                        dir.isCordoned(),
                        dir.totalBytes(),
                        dir.usableBytes(),
                        DiskForecast.of(dir.logDir(), status.disks()),
                        dir.failedMoves(),
                        dir.moveFailure()))
                .toList();
    }
}
