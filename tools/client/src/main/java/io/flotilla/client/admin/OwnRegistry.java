package io.flotilla.client.admin;

import io.flotilla.client.ClientException;
import io.flotilla.client.connection.BrokerSurvey;
import io.flotilla.client.connection.ClientSecurity;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.frame.HostPort;
import io.flotilla.wire.message.MetadataResponse;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Finds a cluster's own schema registry in its brokers' properties. */
@NullMarked
public final class OwnRegistry {
    public static final String LISTENER = "schema.registry.listener";

    private static final int MAX_URLS = 3;
    private static final Pattern LOOPBACK = Pattern.compile("localhost|127(\\.\\d+){3}|::1");

    private OwnRegistry() {}

    /**
     * Returns its URLs at up to three brokers; none if it is off.
     *
     * @param security the client's; the registry has TLS where the brokers have
     * @throws ClientException if the user may not read the properties, or no broker answers
     */
    public static List<String> urls(KafkaClient client, ClientSecurity security) {
        return client.retrying(() -> {
            MetadataResponse cluster = client.metadata(List.of(), false);
            BrokerSurvey<List<BrokerConfigs.Setting>> survey = new BrokerConfigs(client).describeAll();
            List<String> urls = cluster.brokers().stream()
                    .flatMap(broker -> survey.answers().getOrDefault(broker.nodeId(), List.of()).stream()
                            .filter(setting -> setting.name().equals(LISTENER))
                            .map(setting -> Objects.requireNonNullElse(setting.value(), ""))
                            .filter(value -> !value.isEmpty())
                            .map(value -> url(HostPort.parse(value), broker.host(), security)))
                    .limit(MAX_URLS)
                    .toList();
            if (urls.isEmpty()) {
                survey.requireAll();
            }
            survey.warn("the list of the schema registry's addresses");
            return urls;
        });
    }

    static String url(HostPort bind, String brokerHost, ClientSecurity security) {
        // The client's own loopback may belong to another registry, which must not get the password.
        String host = bind.wildcard() || LOOPBACK.matcher(bind.host()).matches() ? brokerHost : bind.host();
        boolean https = security.tls() != null
                || (security.login() != null && !LOOPBACK.matcher(host).matches());
        return (https ? "https://" : "http://") + new HostPort(host, bind.port());
    }
}
