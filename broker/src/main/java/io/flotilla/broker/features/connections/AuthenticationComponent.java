package io.flotilla.broker.features.connections;

import io.flotilla.broker.api.security.AlterUserScramCredentialsHandler;
import io.flotilla.broker.api.security.DescribeUserScramCredentialsHandler;
import io.flotilla.broker.api.security.SaslAuthenticateHandler;
import io.flotilla.broker.api.security.SaslHandshakeHandler;
import io.flotilla.broker.authn.Authenticators;
import io.flotilla.broker.authn.LoginEvents;
import io.flotilla.broker.component.Component;
import io.flotilla.broker.controller.MetadataLeader;
import io.flotilla.broker.core.BrokerParts;
import io.flotilla.broker.env.Environment;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.security.ScramUsers;
import io.flotilla.broker.request.Handler;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Authentication of clients: the listeners' authenticators, and the cluster's SCRAM users. */
@NullMarked
public final class AuthenticationComponent implements Component {

    private final BrokerParts parts;
    private final MetadataLeader leader;
    private final InitialUsers initialUsers;
    private final Authenticators authenticators;
    /** Until then, the image may lack a user, or have one that was deleted while this broker was down. */
    private volatile boolean loaded;

    /** Those of the previous image. */
    private ScramUsers lastUsers = ScramUsers.NONE;

    public AuthenticationComponent(BrokerParts parts, MetadataLeader leader) {
        Environment environment = parts.environment();
        this.parts = parts;
        this.leader = leader;
        this.initialUsers = new InitialUsers(parts, leader);
        this.authenticators = new Authenticators(
                parts.config(),
                this::users,
                () -> parts.metadata().image().acls(),
                new LoginEvents(parts::audit, parts.metrics(), environment.clock()),
                environment.scheduler(),
                environment.clock(),
                environment.random());
    }

    public Authenticators authenticators() {
        return authenticators;
    }

    private Optional<ScramUsers> users() {
        if (!loaded) {
            return Optional.empty();
        }
        MetadataImage image = parts.metadata().image();
        return initialUsers.arePending(image) ? Optional.empty() : Optional.of(image.scramUsers());
    }

    @Override
    public List<Handler<?, ?>> handlers() {
        return List.of(
                new SaslHandshakeHandler(),
                new SaslAuthenticateHandler(),
                parts.upToDate(new DescribeUserScramCredentialsHandler(parts.metadata())),
                new AlterUserScramCredentialsHandler(leader, parts.environment().random()));
    }

    @Override
    public void start() throws IOException {
        initialUsers.start();
    }

    @Override
    public void metadataChanged(MetadataImage image) {
        loaded = true;
        if (!image.scramUsers().equals(lastUsers)) {
            lastUsers = image.scramUsers();
            authenticators.usersChanged();
        }
    }

    @Override
    public @Nullable String readinessProblem() {
        return initialUsers.delayReadiness(parts.metadata().image())
                ? "The first users do not exist yet; the metadata leader creates them if it has sasl.scram.initial.users too"
                : null;
    }

    @Override
    public CompletableFuture<Void> stop() {
        initialUsers.stop();
        authenticators.stop();
        return CompletableFuture.completedFuture(null);
    }
}
