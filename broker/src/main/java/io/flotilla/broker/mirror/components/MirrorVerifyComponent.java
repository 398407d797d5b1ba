package io.flotilla.broker.mirror.components;

import io.flotilla.broker.component.Component;
import io.flotilla.broker.core.BrokerParts;
import io.flotilla.broker.mirror.verify.DigestMirrorHandler;
import io.flotilla.broker.mirror.verify.MirrorDigests;
import io.flotilla.broker.request.Handler;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** Reads mirrors and their sources for {@code flotilla mirror verify}. */
@NullMarked
public final class MirrorVerifyComponent implements Component {
    private final BrokerParts parts;
    private final MirrorDigests digests;

    public MirrorVerifyComponent(BrokerParts parts) {
        this.parts = parts;
        this.digests =
                new MirrorDigests(parts.config(), parts.environment(), parts.metadata(), parts.controller()::askBroker);
    }

    @Override
    public List<Handler<?, ?>> handlers() {
        return List.of(new DigestMirrorHandler(parts.metadata(), parts.replicas(), digests));
    }

    @Override
    public CompletableFuture<Void> stop() {
        return digests.stop();
    }
}
