package io.flotilla.broker.component;

import io.flotilla.broker.coordinator.ReplicaListener;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.PeriodicTask;
import io.flotilla.broker.metadata.InternalTopic;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.validation.RecordChecker;
import io.flotilla.log.model.LogId;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All components of a broker, as one. They start in the order of the list and stop in reverse, so a component may rely on those
 * before it for its whole life. Threading is as in {@link Component}.
 */
public final class Components implements Component {
    private static final Logger LOG = LoggerFactory.getLogger(Components.class);

    private final List<Component> all;
    private final EventLoop loop;

    /** Combines the components; {@code loop} is the metadata loop. */
    public Components(List<Component> all, EventLoop loop) {
        this.all = List.copyOf(all);
        this.loop = loop;
    }

    @Override
    public List<Handler<?, ?>> handlers() {
        return all.stream().flatMap(component -> component.handlers().stream()).toList();
    }

    @Override
    public List<InternalTopic> internalTopics() {
        return all.stream()
                .flatMap(component -> component.internalTopics().stream())
                .toList();
    }

    @Override
    public boolean servesSchemas() {
        return all.stream().anyMatch(Component::servesSchemas);
    }

    @Override
    public boolean writesTables() {
        return all.stream().anyMatch(Component::writesTables);
    }

    @Override
    public List<Object> sharedServices() {
        return all.stream()
                .flatMap(component -> component.sharedServices().stream())
                .toList();
    }

    /** The checker of the first component that has one. */
    @Override
    public @Nullable RecordChecker recordChecker() {
        return all.stream()
                .map(Component::recordChecker)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    @Override
    public List<ReplicaListener> replicaListeners(LogId log) {
        return all.stream()
                .flatMap(component -> component.replicaListeners(log).stream())
                .toList();
    }

    @Override
    public void start() throws IOException {
        for (Component component : all) {
            component.start();
        }
    }

    @Override
    public void metadataChanged(MetadataImage image) {
        all.forEach(component -> component.metadataChanged(image));
    }

    @Override
    public void metadataLoaded() {
        all.forEach(Component::metadataLoaded);
    }

    /** The problem of the first component that has one. */
    @Override
    public @Nullable String readinessProblem() {
        for (Component component : all) {
            String problem = component.readinessProblem();
            if (problem != null) {
                return problem;
            }
        }
        return null;
    }

    /** Never fails. */
    @Override
    public CompletableFuture<?> prepareStop() {
        return CompletableFuture.allOf(all.stream().map(Component::prepareStop).toArray(CompletableFuture<?>[]::new))
                .exceptionally(failure -> null);
    }

    /** May be called from any thread, and never fails: it logs a component that fails to stop, and stops the rest. */
    @Override
    public CompletableFuture<Void> stop() {
        CompletableFuture<Void> stopped = CompletableFuture.completedFuture(null);
        for (int i = all.size() - 1; i >= 0; i--) {
            Component component = all.get(i);
            stopped = stopped.thenComposeAsync(previous -> stop(component), loop)
                    .exceptionally(failure -> {
                        LOG.error(
                                "{} failed to stop cleanly",
                                component.getClass().getSimpleName(),
                                failure);
                        return null;
                    });
        }
        return stopped;
    }

    private static CompletableFuture<Void> stop(Component component) {
        component.tasks().forEach(PeriodicTask::stop);
        return component.stop();
    }
}
