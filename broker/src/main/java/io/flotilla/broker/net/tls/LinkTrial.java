package io.flotilla.broker.net.tls;

import io.flotilla.wire.text.ControlCharacters;
import io.netty.util.ReferenceCountUtil;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.security.auth.x500.X500Principal;

/**
 * The handshake between two brokers, tried in memory with the same keys and authorities at both ends. Open links outlive the files
 * that opened them, so without a trial a bad renewal would show only when the links next reconnect.
 *
 * @param host the name under which other brokers call this one
 * @param subjects those that identify a broker; empty if brokers need no certificate for that
 */
public record LinkTrial(String host, List<X500Principal> subjects) {
    private static final int BUFFER_BYTES = 128 << 10;
    private static final int MAX_ROUNDS = 50;
    private static final int MAX_REASON_LENGTH = 300;

    /** Returns why a link would fail; empty if it would open. Takes a few milliseconds. */
    Optional<String> failure(TlsEngines engines) {
        SSLEngine caller = engines.trialClient(host);
        SSLEngine called = engines.trialServer();
        try {
            handshake(caller, called);
            if (subjects.isEmpty()) {
                return Optional.empty();
            }
            X500Principal subject = (X500Principal) called.getSession().getPeerPrincipal();
            return subjects.contains(subject)
                    ? Optional.empty()
                    : Optional.of("the certificate " + subject.getName() + " is not in inter.broker.subjects");
        } catch (SSLException e) {
            return Optional.of(reason(e));
        } finally {
            ReferenceCountUtil.release(called);
        }
    }

    /** Ends with a byte each way, because in TLS 1.3 the caller finishes before its certificate is verified. */
    private static void handshake(SSLEngine caller, SSLEngine called) throws SSLException {
        End first = new End(caller);
        End second = new End(called);
        for (int round = 0; round < MAX_ROUNDS; round++) {
            first.step(second);
            second.step(first);
            if (first.plaintext.position() > 0 && second.plaintext.position() > 0) {
                return;
            }
        }
        throw new SSLException("the handshake does not end");
    }

    /** The message may quote a certificate, which must not break a log line. */
    private static String reason(SSLException failure) {
        String text = ControlCharacters.hide(String.valueOf(failure.getMessage()));
        return text.contains("unable to find valid certification path")
                ? "the trust store lacks the authority of this broker's certificate"
                : text.substring(0, Math.min(text.length(), MAX_REASON_LENGTH));
    }

    private static final class End {
        final SSLEngine engine;
        final ByteBuffer unsent = ByteBuffer.allocate(1);
        final ByteBuffer ciphertext = ByteBuffer.allocate(BUFFER_BYTES);
        final ByteBuffer plaintext = ByteBuffer.allocate(BUFFER_BYTES);

        End(SSLEngine engine) throws SSLException {
            this.engine = engine;
            engine.beginHandshake();
        }

        void step(End other) throws SSLException {
            engine.unwrap(ciphertext.flip(), plaintext);
            ciphertext.compact();
            for (Runnable task = engine.getDelegatedTask(); task != null; task = engine.getDelegatedTask()) {
                task.run();
            }
            engine.wrap(unsent, other.ciphertext);
        }
    }
}
