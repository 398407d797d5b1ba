package io.flotilla.testkit;

import com.github.dockerjava.api.command.InspectContainerResponse;
import java.util.List;
import java.util.Locale;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.images.builder.Transferable;
import org.testcontainers.utility.DockerImageName;

/**
 * One broker in a Docker container, without security, for clients on the host and in other containers. The test must have Testcontainers
 * on its class path. {@link #start} returns when the broker is ready; if a property is wrong it throws, and the container's log says why.
 * Like every Testcontainers container, it is configured by one thread before it starts.
 */
public final class FlotillaContainer extends GenericContainer<FlotillaContainer> {
    private static final int HOST_PORT = 9092;
    private static final int NETWORK_PORT = 19092;
    private static final int HTTP_PORT = 9644;
    private static final int REGISTRY_PORT = 8081;

    /** Docker chooses the host's port only when the container starts, so the broker waits for this file to learn its addresses. */
    private static final String ADDRESSES = "/tmp/advertised-listeners";

    private static final String START = "until [[ -s " + ADDRESSES + " ]]; do sleep 0.05; done;"
            + " FLOTILLA_ADVERTISED_LISTENERS=$(<" + ADDRESSES + ") exec /opt/flotilla/docker/entrypoint";

    /** Describes a container of an image that Flotilla's Dockerfile has built, such as {@code flotilla}. */
    public FlotillaContainer(String image) {
        this(DockerImageName.parse(image));
    }

    /** Like {@link #FlotillaContainer(String)}. */
    public FlotillaContainer(DockerImageName image) {
        super(image);
        withExposedPorts(HOST_PORT, HTTP_PORT);
        withProperty("listeners", "HOST://0.0.0.0:" + HOST_PORT + ",DOCKER://0.0.0.0:" + NETWORK_PORT);
        withProperty("listener.security.protocol.map", "HOST:PLAINTEXT,DOCKER:PLAINTEXT");
        withProperty("inter.broker.listener.name", "DOCKER");
        withProperty("offsets.topic.num.partitions", "1");
        withProperty("transaction.state.log.num.partitions", "1");
        withProperty("share.coordinator.state.topic.num.partitions", "1");
        withProperty("group.initial.rebalance.delay.ms", "0");
        withCreateContainerCmdModifier(create -> create.withEntrypoint("bash", "-c", START));
        waitingFor(Wait.forHttp("/health/ready").forPort(HTTP_PORT));
    }

    /** Sets a broker property, before the container starts. Leave the listeners to this class. */
    public FlotillaContainer withProperty(String name, String value) {
        String variable = name.replace("_", "__").replace("-", "___").replace('.', '_');
        return withEnv("FLOTILLA_" + variable.toUpperCase(Locale.ROOT), value);
    }

    /** Turns on the schema registry, before the container starts. Other containers reach it on port 8081. */
    public FlotillaContainer withSchemaRegistry() {
        addExposedPort(REGISTRY_PORT);
        return withProperty("schema.registry.listener", "0.0.0.0:" + REGISTRY_PORT);
    }

    /**
     * Returns {@code schema.registry.url} for clients on the host, once a container {@link #withSchemaRegistry} has started.
     */
    public String getSchemaRegistryUrl() {
        return "http://" + getHost() + ":" + getMappedPort(REGISTRY_PORT);
    }

    /**
     * Returns {@code bootstrap.servers} for clients on the host.
     *
     * @throws IllegalStateException if the container has not started
     */
    public String getBootstrapServers() {
        return getHost() + ":" + getMappedPort(HOST_PORT);
    }

    /** Returns {@code bootstrap.servers} for containers on the same {@linkplain #withNetwork network}, by this one's last network alias. */
    public String getNetworkBootstrapServers() {
        List<String> aliases = getNetworkAliases();
        return aliases.getLast() + ":" + NETWORK_PORT;
    }

    @Override
    protected void containerIsStarting(InspectContainerResponse container) {
        copyFileToContainer(
                Transferable.of("HOST://" + getBootstrapServers() + ",DOCKER://" + getNetworkBootstrapServers()),
                ADDRESSES);
    }
}
