package io.flotilla.cli.mirror;

import io.flotilla.broker.Broker;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.testing.FreePorts;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** A cluster of one broker in this process. */
public record OneBroker(Broker broker, String address) implements AutoCloseable {
    public static OneBroker start(Path directory, String protocol, Map<String, String> settings) throws Exception {
        return start(directory, protocol, FreePorts.address(), settings);
    }

    static OneBroker start(Path directory, String protocol, String address, Map<String, String> settings)
            throws Exception {
        Map<String, String> properties = new HashMap<>(settings);
        properties.put("node.id", "1");
        properties.put("log.dirs", directory.toString());
        properties.put("metrics.listener", FreePorts.address());
        properties.put("listeners", protocol + "://" + address);
        Broker broker = Broker.start(BrokerConfig.of(properties));
        broker.ready().get(60, TimeUnit.SECONDS);
        return new OneBroker(broker, address);
    }

    @Override
    public void close() {
        broker.shutdown();
    }
}
