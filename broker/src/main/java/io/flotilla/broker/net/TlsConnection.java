package io.flotilla.broker.net;

import io.flotilla.broker.env.ClientTurns;
import io.flotilla.broker.env.Closed;
import io.flotilla.broker.env.ConnectionHandler;
import io.flotilla.broker.env.ListenerSecurity;
import io.flotilla.broker.env.LogThrottle;
import io.flotilla.broker.env.TlsContext;
import io.flotilla.broker.net.tls.DialingEngines;
import io.flotilla.broker.net.tls.ListenerTls;
import io.flotilla.broker.net.tls.TlsEngines;
import io.flotilla.wire.text.ControlCharacters;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection over TLS. From the socket up, its pipeline is {@link Ciphertext}, Netty's {@link SslHandler}, a {@link FileCopier} and this.
 * The handler hears {@code opened} after the handshake. If that fails, a dialing handler hears {@code closed}, and an accepting one nothing.
 */
@NullMarked
@SuppressWarnings("FutureReturnValueIgnored") // a write fails only with its channel
final class TlsConnection extends NettyConnection {
    private static final Logger LOG = LoggerFactory.getLogger(TlsConnection.class);
    private static final int HANDSHAKE_RECORD = 0x16;
    private static final int MAX_REASON_LENGTH = 300;

    private final Channel channel;
    private final InetSocketAddress remote;
    private final ConnectionHandler handler;
    private final LogThrottle logThrottle;
    private final DialingEngines dialing;

    /** Null on a connection to another cluster. */
    private final @Nullable TlsEngines engines;

    /** Null if this side has dialed. */
    private final @Nullable ListenerSecurity listener;

    /** Bytes of an accepted connection's handshake that wait for a turn. A handshake takes about a millisecond of CPU. */
    private final List<ByteBuf> deferred = new ArrayList<>(0);

    /** An accepted connection gets it with its first bytes, so a silent one holds no engine. */
    private @Nullable SslHandler ssl;

    private volatile @Nullable X509Certificate peerCertificate;
    private volatile @Nullable X509Certificate localCertificate;
    private boolean established;

    /** The other side has sent close_notify, and the channel is closing. */
    private boolean closeNotifyReceived;

    /** Whether the version of TLS lets the other side start another handshake, which the JDK's engine would answer. */
    private boolean renegotiable;

    /**
     * The TLS side of a connection.
     *
     * @param listener null if this side has dialed
     * @param blocking reads files
     */
    record Setup(TlsContext tls, @Nullable ListenerSecurity listener, Executor blocking) {}

    TlsConnection(
            Channel channel,
            InetSocketAddress remote,
            NettyLoop loop,
            ConnectionHandler handler,
            FrameReader reader,
            long maxIdleMs,
            LogThrottle logThrottle,
            Setup setup) {
        super(
                channel,
                remote,
                loop,
                handler,
                reader,
                maxIdleMs,
                logThrottle,
                new FileCopier(setup.blocking(), step -> loop.runForClient(FileCopier.class, step)));
        this.channel = channel;
        this.remote = remote;
        this.handler = handler;
        this.logThrottle = logThrottle;
        this.engines = setup.tls() instanceof ListenerTls own ? own.engines() : null;
        this.dialing = engines != null ? engines : (DialingEngines) setup.tls();
        this.localCertificate = engines == null ? null : engines.certificate();
        this.listener = setup.listener();
    }

    @Override
    void install() {
        // Ciphertext has no frames: this reader stays empty and only adapts the size of the buffers.
        FrameReader ciphertext = new FrameReader(0);
        ciphertext.setSmallReads(this::needsSmallRead);
        // Clients are too many for large buffers.
        ciphertext.setLargeReads(() -> established && isWithBroker());
        FrameBuffers.install(channel, ciphertext, gate());
        channel.pipeline().addLast(new Ciphertext());
        if (listener == null) {
            ssl = dialing.connect(channel.alloc(), remote);
            channel.pipeline().addLast(ssl);
        }
        installHandlers();
    }

    @Override
    public @Nullable X509Certificate peerCertificate() {
        return peerCertificate;
    }

    @Override
    public @Nullable X509Certificate localCertificate() {
        return localCertificate;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        // The connection opens when the handshake has succeeded.
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (isClosing()) {
            return;
        }
        if (event instanceof SslHandshakeCompletionEvent handshake && !established) {
            handshakeEnded(context, handshake);
        } else if (event instanceof SslCloseCompletionEvent closure && closure.isSuccess()) {
            // This answers with close_notify, which some clients wait for. As after a FIN, the handler still gets the
            // frames that have arrived; close() and abort() would drop them.
            closeNotifyReceived = true;
            channel.close();
        }
    }

    private void handshakeEnded(ChannelHandlerContext context, SslHandshakeCompletionEvent handshake) {
        if (handshake.isSuccess()) {
            established = true;
            readSession(Objects.requireNonNull(ssl).engine().getSession());
            if (listener != null && !listener.needsLogin()) {
                authenticated();
            }
            super.channelActive(context);
        } else if (handshake.cause() instanceof SSLException failure) {
            handshakeFailed(failure);
        } else {
            abort(new Closed(Closed.Cause.REMOTE, "closed during the TLS handshake; does that listener use TLS?"));
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf plaintext = (ByteBuf) message;
        if (established) {
            receive(plaintext);
        } else {
            plaintext.release();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (closeNotifyReceived && (cause instanceof IOException || cause instanceof DecoderException)) {
            // A reset or stray bytes after close_notify must not drop the requests that still wait.
            return;
        }
        if (cause instanceof DecoderException && cause.getCause() instanceof SSLException failure) {
            if (established) {
                abort(new Closed(Closed.Cause.REMOTE, "TLS failed: " + reason(failure)));
            } else if (!isClosing()) {
                handshakeFailed(failure);
            }
        } else {
            super.exceptionCaught(context, cause);
        }
    }

    @Override
    void turnCame() {
        if (!deferred.isEmpty()) {
            drain(deferred, channel.pipeline()::fireChannelRead);
            channel.pipeline().fireChannelReadComplete();
        }
        super.turnCame();
    }

    @Override
    void notifyClosed(Closed why) {
        if (established) {
            super.notifyClosed(why);
        } else if (listener == null) {
            handler.closed(null, why);
        }
    }

    private void handshakeFailed(SSLException failure) {
        String reason = reason(failure);
        if (listener == null) {
            if (!isNetworkFailure(failure) && dialing.fallBackFor(remote)) {
                reason += "; the next attempt uses the JDK's engine, which takes more kinds of key";
            }
        } else if (reason.contains("PEER_DID_NOT_RETURN_A_CERTIFICATE")) {
            reason += "; the client has no certificate of a trusted authority, or its key is not RSA, P-256 or P-384,"
                    + " which ssl.provider=BoringSSL requires";
        } else if (reason.matches(".*Empty (client )?certificate chain.*")) {
            reason += "; the client has no certificate of a trusted authority, or none that suits this version of TLS";
        }
        handshakeFailed(reason);
    }

    private void handshakeFailed(String reason) {
        if (listener != null) {
            logThrottle.log(LOG.atWarn(), "The TLS handshake with {} failed: {}", remoteAddress(), reason);
            listener.handshakeFailed().accept(remote.getAddress().getHostAddress(), reason);
        }
        Closed why = new Closed(Closed.Cause.REMOTE, "the TLS handshake failed: " + reason);
        // The engine's alert tells the other side why, and must leave first.
        closeLater(why);
    }

    /** Netty also reports a failed write to the socket as an {@link SSLException}. Another engine would not help there. */
    private static boolean isNetworkFailure(SSLException failure) {
        return failure instanceof SslHandshakeTimeoutException
                || (failure.getCause() instanceof IOException cause && !(cause instanceof SSLException));
    }

    private void readSession(SSLSession session) {
        renegotiable = session.getProtocol().equals("TLSv1.2");
        Certificate[] presented = session.getLocalCertificates();
        if (presented != null && presented.length > 0) {
            localCertificate = (X509Certificate) presented[0];
        }
        try {
            peerCertificate = (X509Certificate) session.getPeerCertificates()[0];
        } catch (SSLPeerUnverifiedException noCertificate) {
            peerCertificate = null;
        }
    }

    /** The innermost message is the most specific. It may quote the other side's certificate, which must not break a log line. */
    private static String reason(Throwable failure) {
        Throwable cause = failure;
        while (cause.getCause() != null && cause.getCause().getMessage() != null) {
            cause = cause.getCause();
        }
        String text = ControlCharacters.hide(NetworkErrors.describe(cause));
        return text.substring(0, Math.min(text.length(), MAX_REASON_LENGTH));
    }

    /** Sees the socket's bytes before the engine does. */
    private final class Ciphertext extends ChannelDuplexHandler {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            if (established || listener == null || takeTurn(ClientTurns.handshake(localPort(), ssl != null))) {
                decrypt(context, (ByteBuf) message);
            } else {
                deferred.add((ByteBuf) message);
            }
        }

        private int localPort() {
            return channel.localAddress() instanceof InetSocketAddress local ? local.getPort() : 0;
        }

        /** Requests may follow the end of a handshake, but not its start. */
        @Override
        public void channelInactive(ChannelHandlerContext context) {
            drain(deferred, ssl == null ? ByteBuf::release : bytes -> decrypt(context, bytes));
            context.fireChannelInactive();
        }

        private void decrypt(ChannelHandlerContext context, ByteBuf bytes) {
            if (!established && !admit(context, bytes)) {
                bytes.release();
            } else {
                context.fireChannelRead(bytes);
                if (renegotiable && Objects.requireNonNull(ssl).engine().getHandshakeSession() != null) {
                    abort(new Closed(Closed.Cause.REMOTE, "TLS failed: renegotiation is not supported"));
                }
            }
        }

        /** The engine asks for more whenever a record is incomplete, also while the handler has stopped reading. */
        @Override
        public void read(ChannelHandlerContext context) {
            if (channel.config().isAutoRead()) {
                context.read();
            }
        }

        private boolean admit(ChannelHandlerContext context, ByteBuf bytes) {
            if (isClosing() || !bytes.isReadable()) {
                return false;
            }
            if (ssl == null) {
                if (bytes.getByte(bytes.readerIndex()) != HANDSHAKE_RECORD) {
                    handshakeFailed("it sent plaintext to a TLS listener; it needs security.protocol="
                            + (listener != null && listener.needsLogin() ? "SASL_SSL" : "SSL"));
                    return false;
                }
                ssl = Objects.requireNonNull(engines).accept(channel.alloc());
                context.pipeline().addAfter(context.name(), null, ssl);
            }
            guard().handshakeReceived(bytes.readableBytes());
            return true;
        }
    }
}
