package io.flotilla.client.admin;

import io.flotilla.client.ClientException;
import io.flotilla.client.connection.BrokerConnection;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.frame.HostPort;
import io.flotilla.wire.message.DescribeReplicasResponse;
import io.flotilla.wire.message.RangeChecksumRequest;
import io.flotilla.wire.message.RangeChecksumResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Compares what the replicas of a partition have committed, range by range, by the checksums their brokers compute from what
 * is on their disks. Whoever finds damage while reading begins to repair it. For one thread.
 */
public final class ReplicaComparison implements AutoCloseable {
    private static final int RANGE_BYTES = 4 << 20;
    private static final int TIMEOUT_MS = 60_000;

    private final KafkaClient client;
    private final SortedMap<Integer, HostPort> brokers;
    private final Map<Integer, BrokerConnection> connections = new HashMap<>();

    /** The brokers that did not answer a handshake. Waiting for them again would delay every further partition. */
    private final Map<Integer, ClientException> silent = new HashMap<>();

    /** @param brokers addresses by node id */
    public ReplicaComparison(KafkaClient client, SortedMap<Integer, HostPort> brokers) {
        this.client = client;
        this.brokers = brokers;
    }

    /** What can be the matter with one replica. */
    public enum Kind {
        /** Its broker does not answer, or has no open replica. */
        UNREACHABLE,
        /** Its broker found damage while reading; it is being repaired. */
        DAMAGED,
        /** It holds something else than most voters; on a tie, than the one compared with. */
        DIFFERENT,
        /** It has not committed so much yet, or no longer holds it. Nothing is wrong with that. */
        NOT_COMPARED
    }

    /**
     * Something the comparison came upon.
     *
     * @param firstOffset of the range, or -1
     * @param endOffset offset after the range, or -1
     */
    public record Finding(int broker, Kind kind, long firstOffset, long endOffset, String message) {}

    /**
     * How a partition's replicas compare.
     *
     * @param replicas node ids of all members
     * @param endOffset everything before was compared
     * @param bytes compared, of each replica
     */
    public record Result(String partition, List<Integer> replicas, long endOffset, long bytes, List<Finding> findings) {
        /** Whether all replicas were compared, as far as they are committed, and are the same. */
        public boolean same() {
            return findings.stream().allMatch(finding -> finding.kind() == Kind.NOT_COMPARED);
        }
    }

    /**
     * Compares one partition's replicas.
     *
     * @param replica what any broker says of it
     * @param members node ids of the replicas; the first that can is the one the others are compared with
     */
    public Result compare(DescribeReplicasResponse.Replica replica, List<Integer> members) {
        List<Finding> findings = new ArrayList<>();
        List<Integer> left = new ArrayList<>(members);
        long next = 0;
        long last = -1;
        boolean waitsForNobody = false;
        long endOffset = 0;
        long bytes = 0;
        // What is written from now on is not waited for: it might never end.
        while (!left.isEmpty() && (next == 0 || next <= replica.commitIndex())) {
            int reference = left.get(0);
            RangeChecksumResponse here = ask(reference, replica, next, last, findings);
            if (here == null || here.errorCode() != ErrorCode.NONE.code()) {
                noteFailure(reference, here, next, findings);
                left.remove(0);
                continue;
            }
            if (here.lastIndex() < here.firstIndex()) {
                endOffset = here.endOffset();
                next = here.firstIndex();
                // No range can end within a batch that compaction has merged: who has only a part of it is left behind.
                waitsForNobody = last >= 0;
                last = -1;
                if (!waitsForNobody && next <= replica.commitIndex()) {
                    String message = "has committed only up to here, while others have more";
                    note(new Finding(reference, Kind.NOT_COMPARED, endOffset, -1, message), findings);
                    left.remove(0);
                }
                continue;
            }
            SortedMap<Integer, RangeChecksumResponse> answers = askOthers(left, replica, here, findings);
            last = waitsForNobody ? here.lastIndex() : commonEnd(here, answers);
            waitsForNobody = false;
            if (last < here.lastIndex()) {
                continue;
            }
            answers.forEach((member, there) -> noteFailure(member, there, here.firstOffset(), findings));
            answers.values().removeIf(there -> there.errorCode() != ErrorCode.NONE.code());
            answers.put(reference, here);
            judge(here, comparable(here, answers, findings), replica.learners(), findings);
            endOffset = here.endOffset();
            next = here.lastIndex() + 1;
            last = -1;
            bytes += here.bytes();
        }
        String name = replica.topic() + "-" + replica.partition();
        return new Result(name, members, endOffset, bytes, findings);
    }

    /** The same range of all but the first of those who are left; who does not answer is left no more. */
    private SortedMap<Integer, RangeChecksumResponse> askOthers(
            List<Integer> left,
            DescribeReplicasResponse.Replica replica,
            RangeChecksumResponse here,
            List<Finding> findings) {
        SortedMap<Integer, RangeChecksumResponse> answers = new TreeMap<>();
        for (int member : List.copyOf(left.subList(1, left.size()))) {
            RangeChecksumResponse there = ask(member, replica, here.firstIndex(), here.lastIndex(), findings);
            if (there == null) {
                left.remove((Integer) member);
            } else {
                answers.put(member, there);
            }
        }
        return answers;
    }

    /**
     * Where the range would have to end for all that have begun to commit it. While records are written, followers hear a little
     * later than the leader what is committed, and would never be compared up to there.
     */
    private static long commonEnd(RangeChecksumResponse here, SortedMap<Integer, RangeChecksumResponse> answers) {
        return answers.values().stream()
                .filter(there -> there.errorCode() == ErrorCode.OFFSET_OUT_OF_RANGE.code())
                .filter(there -> there.startIndex() <= here.firstIndex())
                .mapToLong(RangeChecksumResponse::commitIndex)
                .filter(committed -> committed >= here.firstIndex())
                .reduce(here.lastIndex(), Math::min);
    }

    /** Without those that hold the range in other bytes because of compaction. */
    private static SortedMap<Integer, RangeChecksumResponse> comparable(
            RangeChecksumResponse here, SortedMap<Integer, RangeChecksumResponse> answers, List<Finding> findings) {
        SortedMap<Integer, RangeChecksumResponse> comparable = new TreeMap<>();
        answers.forEach((broker, answer) -> {
            if (here.firstIndex() > Math.max(here.alteredIndex(), answer.alteredIndex()) || answer == here) {
                comparable.put(broker, answer);
            } else {
                String message = "read but not compared, because each replica compacts this range on its own";
                note(new Finding(broker, Kind.NOT_COMPARED, here.firstOffset(), -1, message), findings);
            }
        });
        return comparable;
    }

    /** Names those that differ from the most frequent content. Learners only copy, so they outvote no voter. */
    private static void judge(
            RangeChecksumResponse here,
            SortedMap<Integer, RangeChecksumResponse> answers,
            List<Integer> learners,
            List<Finding> findings) {
        Map<Long, Integer> votes = new HashMap<>();
        boolean hasVoter = !learners.containsAll(answers.keySet());
        answers.forEach((broker, answer) -> votes.merge(
                answer.checksum() ^ answer.bytes(), hasVoter && learners.contains(broker) ? 0 : 1, Integer::sum));
        int most = Collections.max(votes.values());
        long ofReference = here.checksum() ^ here.bytes();
        long right = votes.get(ofReference) == most
                ? ofReference
                : votes.entrySet().stream()
                        .filter(vote -> vote.getValue() == most)
                        .findFirst()
                        .orElseThrow()
                        .getKey();
        long agreeing = answers.values().stream()
                .filter(answer -> (answer.checksum() ^ answer.bytes()) == right)
                .count();
        answers.forEach((broker, answer) -> {
            if ((answer.checksum() ^ answer.bytes()) != right) {
                String message = "differs from %d of %d replicas".formatted(agreeing, answers.size());
                findings.add(new Finding(broker, Kind.DIFFERENT, here.firstOffset(), here.endOffset(), message));
            }
        });
    }

    private static void noteFailure(int broker, RangeChecksumResponse answer, long offset, List<Finding> findings) {
        if (answer == null || answer.errorCode() == ErrorCode.NONE.code()) {
            return;
        }
        ErrorCode error = ErrorCode.of(answer.errorCode());
        Kind kind = switch (error) {
            case KAFKA_STORAGE_ERROR -> Kind.DAMAGED;
            case OFFSET_OUT_OF_RANGE -> Kind.NOT_COMPARED;
            default -> Kind.UNREACHABLE;
        };
        String message = answer.errorMessage() == null ? error.name() : answer.errorMessage();
        note(new Finding(broker, kind, offset, -1, message), findings);
    }

    /** That something was not compared is said once of a broker. */
    private static void note(Finding finding, List<Finding> findings) {
        boolean known = findings.stream()
                .anyMatch(other -> other.broker() == finding.broker() && other.kind() == finding.kind());
        if (finding.kind() != Kind.NOT_COMPARED || !known) {
            findings.add(finding);
        }
    }

    /** Null, with a finding, when the broker does not answer. */
    private RangeChecksumResponse ask(
            int broker, DescribeReplicasResponse.Replica replica, long first, long last, List<Finding> findings) {
        RangeChecksumRequest request = RangeChecksumRequest.builder()
                .topicId(replica.topicId())
                .partition(replica.partition())
                .firstIndex(first)
                .lastIndex(last)
                .maxBytes(RANGE_BYTES)
                .build();
        try {
            BrokerConnection connection = connections.get(broker);
            if (connection == null || !connection.isOpen()) {
                connection = open(broker);
                connections.put(broker, connection);
            }
            return connection.call(request, TIMEOUT_MS);
        } catch (ClientException e) {
            BrokerConnection broken = connections.remove(broker);
            if (broken != null) {
                broken.close();
            }
            findings.add(new Finding(broker, Kind.UNREACHABLE, -1, -1, e.getMessage()));
            return null;
        }
    }

    private BrokerConnection open(int broker) {
        HostPort address = brokers.get(broker);
        if (address == null) {
            throw ClientException.network("broker " + broker + " is not known");
        }
        if (silent.containsKey(broker)) {
            throw silent.get(broker);
        }
        try {
            return client.open(address, client.timeoutMs());
        } catch (ClientException e) {
            if (e.isTimeout()) {
                silent.put(broker, e);
            }
            throw e;
        }
    }

    @Override
    public void close() {
        connections.values().forEach(BrokerConnection::close);
    }
}
