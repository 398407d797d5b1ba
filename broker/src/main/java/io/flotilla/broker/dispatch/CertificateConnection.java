package io.flotilla.broker.dispatch;

import io.flotilla.broker.authn.Authenticator;
import io.flotilla.broker.env.Closed;
import io.flotilla.broker.env.Connection;
import io.flotilla.broker.env.ConnectionHandler;
import io.flotilla.broker.security.Principal;
import io.netty.buffer.ByteBuf;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Stands in front of a {@link KafkaConnection} on an SSL listener, and names the client by its certificate. Lives on its loop. */
@NullMarked
final class CertificateConnection implements ConnectionHandler {
    private final KafkaConnection requests;
    private final Authenticator authenticator;
    private boolean admitted;

    CertificateConnection(KafkaConnection requests, Authenticator authenticator) {
        this.requests = requests;
        this.authenticator = authenticator;
    }

    @Override
    public void opened(Connection connection) {
        requests.opened(connection);
        Optional<Principal> principal = authenticator.identify(connection.peerCertificate(), requests.clientAddress());
        admitted = principal.isPresent();
        principal.ifPresentOrElse(requests::setPrincipal, connection::close);
    }

    @Override
    public void frame(Connection connection, ByteBuf frame) {
        if (admitted) {
            requests.frame(connection, frame);
        } else {
            frame.release();
        }
    }

    @Override
    public void writable(Connection connection) {
        requests.writable(connection);
    }

    @Override
    public void closed(Connection connection, Closed why) {
        requests.closed(connection, why);
    }
}
