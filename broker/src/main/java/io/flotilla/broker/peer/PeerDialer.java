package io.flotilla.broker.peer;

import io.flotilla.broker.env.Connection;
import io.flotilla.broker.env.ConnectionHandler;
import io.flotilla.broker.env.Environment;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.TlsContext;
import io.flotilla.log.counter.DirectoryStamp;
import io.flotilla.wire.frame.HostPort;
import io.flotilla.wire.message.ClusterIdentity;
import io.flotilla.wire.message.PeerHelloRequest;
import io.flotilla.wire.message.PeerHelloResponse;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Opens connections to one other broker, and starts their handshakes. Any thread.
 *
 * @param identity this broker's
 * @param nodeId the other broker's
 */
@NullMarked
record PeerDialer(
        PeerIdentity identity,
        PeerSecurity security,
        VoterAnnouncement announcement,
        int nodeId,
        InetSocketAddress address,
        Environment environment) {
    /** The other broker in log lines. */
    String name() {
        return "broker " + nodeId + " at " + address.getHostString() + ":" + address.getPort();
    }

    PeerDialer at(InetSocketAddress other) {
        return new PeerDialer(identity, security, announcement, nodeId, other, environment);
    }

    void dial(EventLoop loop, ConnectionHandler handler) {
        TlsContext tls = security.tls().to(nodeId);
        if (tls == null) {
            environment.network().connect(address, PeerLink.MAX_FRAME_BYTES, loop, handler);
        } else {
            environment.network().connect(address, PeerLink.MAX_FRAME_BYTES, tls, loop, handler);
        }
    }

    PeerLogin newLogin(Connection connection) {
        return new PeerLogin(security, connection, environment.random());
    }

    /** See {@link StampExchange#check}. */
    boolean checkStamps(PeerHelloResponse answer) {
        List<DirectoryStamp> held = answer.stamps().stream()
                .map(stamp -> new DirectoryStamp(stamp.directory(), stamp.run(), stamp.count()))
                .toList();
        return identity.stamps().check(nodeId, held);
    }

    /** See {@link StampExchange#published}. */
    List<PeerHelloRequest.Stamp> stamps() {
        return identity.stamps().published().stream()
                .map(stamp -> new PeerHelloRequest.Stamp(stamp.directory(), stamp.run(), stamp.count()))
                .toList();
    }

    /** Adds this broker's stamps to a handshake, and the addresses by which the other broker tells it from a copy. */
    void addStamps(PeerHelloRequest.Builder hello) {
        hello.stamps(stamps())
                .voters(announcement.voters())
                .addresses(identity.addresses().stream().map(HostPort::toString).toList());
    }

    /** The next handshake of a connection. */
    PeerHelloRequest.Builder hello(PeerLogin login) {
        ClusterIdentity cluster = identity.cluster().get();
        HostPort asVoter = identity.voters().get(identity.nodeId());
        return login.addTo(PeerHelloRequest.builder())
                .voterAddress(asVoter == null ? null : asVoter.toString())
                .directories(identity.stamps().directoryIds())
                .clusterId(cluster.id())
                .foundingId(cluster.foundingId())
                .nodeId(identity.nodeId())
                .incarnation(identity.incarnation())
                .calledId(nodeId);
    }
}
