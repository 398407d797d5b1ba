package io.flotilla.itests.differential.client;

import java.util.Map;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * One of the two brokers, on loopback.
 *
 * @param port where every client is a super user
 * @param saslPort where clients log in
 * @param firstLeaderEpoch the leader epoch of a new partition
 * @param versions what steps may send: the same for both brokers
 * @param tamper changes responses on their way to the test, to plant a difference
 */
public record Endpoint(
        int port,
        int saslPort,
        int firstLeaderEpoch,
        Map<ApiKeys, Versions> versions,
        UnaryOperator<ApiMessage> tamper) {
    public static final String CLUSTER_ID = "ZGlmZmVyZW50aWFsLXRlcw";
    public static final int NODE_ID = 1;
    public static final String PASSWORD = "guest-s3cret";
    /** How many guests can log in with PLAIN. Each running sequence has its own, since ACLs on the cluster have no prefix. */
    public static final int GUESTS = 8;

    public static String guest(int number) {
        return "guest" + number;
    }

    public Endpoint tampered(UnaryOperator<ApiMessage> change) {
        return new Endpoint(port, saslPort, firstLeaderEpoch, versions, change);
    }

    /** Both bounds are included. */
    public record Versions(int oldest, int newest) {}
}
