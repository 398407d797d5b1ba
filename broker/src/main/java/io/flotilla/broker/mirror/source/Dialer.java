package io.flotilla.broker.mirror.source;

import io.flotilla.broker.config.listeners.ListenerSettings;
import io.flotilla.broker.env.Environment;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.net.tls.ClientTls;
import io.flotilla.wire.frame.HostPort;
import java.io.IOException;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/** Opens the network connections of one link. Lives on one loop. */
final class Dialer {
    private final ListenerSettings link;
    private final Environment environment;
    private final EventLoop loop;

    /** The last files that loaded. */
    private @Nullable ClientTls tls;

    Dialer(ListenerSettings link, Environment environment, EventLoop loop) {
        this.link = link;
        this.environment = environment;
        this.loop = loop;
    }

    /** Connects a session, or ends it. The network resolves the name off the loop. */
    void dial(HostPort address, Session session) {
        InetSocketAddress target = InetSocketAddress.createUnresolved(address.host(), address.port());
        if (!link.protocol().usesTls()) {
            environment.network().connect(target, Session.MAX_FRAME_BYTES, loop, session);
            return;
        }
        ClientTls previous = tls;
        environment.scheduler().blocking().execute(() -> {
            try {
                ClientTls loaded = ClientTls.load(link, environment.files(), previous);
                loop.execute(() -> dial(target, loaded, session));
            } catch (IOException | RuntimeException e) {
                loop.execute(() -> {
                    if (previous != null) {
                        // As on a listener, files that are being replaced leave the last good ones in use.
                        dial(target, previous, session);
                    } else {
                        session.end(new SourceException(
                                SourceException.Kind.CONFIGURATION,
                                "The TLS settings of link " + link.name() + " are unusable: " + e.getMessage()));
                    }
                });
            }
        });
    }

    private void dial(InetSocketAddress target, ClientTls loaded, Session session) {
        tls = loaded;
        environment.network().connect(target, Session.MAX_FRAME_BYTES, loaded, loop, session);
    }
}
