package io.flotilla.itests.helm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.flotilla.itests.harness.Command;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The listeners, routes and network policy that the chart renders, and the combinations that it refuses. */
@Tag("full")
class ChartListenersTest {
    private static final YAMLMapper YAML = new YAMLMapper();
    private static final String RELEASE_0_4_0 = "d3c453e9";

    private final Chart chart = Chart.load();

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                ChartTest.EVERYTHING,
                "serviceMonitor: {enabled: true, labels: {release: prometheus}}",
                "external: {enabled: true, type: NodePort, allowInsecure: true, trafficPolicy: Local}",
                "{interBroker: {secretName: brokers}, auth: {secretName: users, acls: false}, console: {enabled: true}}",
                """
        interBroker: {secretName: brokers}
        tls: {secretName: tls}
        external: {enabled: true, type: NodePort}
        properties: {ssl.client.auth: required, listener.name.external.ssl.client.auth: requested}
        """
            })
    void releasedValuesRenderTheSameObjects(String todaysValues) throws IOException {
        // With logins, a ServiceMonitor needs a token, which that release lacks.
        String values = todaysValues.replaceFirst("metrics: .*\nserviceMonitor: .*\n", "");
        Chart released = new Chart(Chart.at(RELEASE_0_4_0), chart.kubernetesVersion());
        // These two change labels and checksums, whatever the values are.
        update(released.directory(), "Chart.yaml", "scripts");
        Manifest expected = released.render(values);
        assertThat(chart.upgrading(expected).render(values)).isEqualTo(expected);

        update(released.directory(), "templates", "values.schema.json");
        assertThat(released.render(values))
                .as("with the old defaults, as after --reuse-values")
                .isEqualTo(expected);
    }

    @Test
    void routesUseTheNewestVersionThatTheClusterServes() throws IOException {
        String old = "--api-versions=gateway.networking.k8s.io/v1alpha2/TLSRoute";
        JsonNode route = chart.render(GatewayTest.VALUES, old).get("TLSRoute", "flotilla-external-2");

        assertThat(route.get("apiVersion").asText()).endsWith("/v1alpha2");
        assertThat(route.at("/spec/parentRefs"))
                .isEqualTo(YAML.readTree(GatewayTest.VALUES).at("/external/parentRefs"));
        assertThat(chart.render(GatewayTest.VALUES, old, old.replace("alpha2", ""))
                        .all("TLSRoute"))
                .hasSize(4)
                .allMatch(each -> each.get("apiVersion").asText().endsWith("/v1"));
        chart.lint(GatewayTest.VALUES + "networkPolicy: {enabled: true}");
    }

    @Test
    void clusterIpOmitsOnlyTheRoutes() throws IOException {
        Manifest routed = chart.render(GatewayTest.VALUES);
        Manifest bare = chart.render(gatewayWith("external: {type: ClusterIP, bootstrapHost: '', parentRefs: null}"));
        JsonNode service = bare.get("Service", "flotilla-external-0").get("spec");

        assertThat(bare.all("TLSRoute")).isEmpty();
        assertThat(bare.all("Service")).isEqualTo(routed.all("Service"));
        assertThat(bare.statefulSet()).isEqualTo(routed.statefulSet());
        assertThat(service.get("type").asText()).isEqualTo("ClusterIP");
        assertThat(service.has("externalTrafficPolicy")).isFalse();
    }

    @Test
    void aClientCertificateCountsAsALogin() throws IOException {
        Manifest manifest = chart.render(gatewayWith("""
                auth: {anonymous: superUser}
                external: {protocol: SSL}
                properties: {listener.name.external.ssl.client.auth: required}
                """));

        assertThat(manifest.file("server.properties").lines())
                .contains(
                        "listener.security.protocol.map=INTERNAL:PLAINTEXT,EXTERNAL:SSL,ADMIN:SASL_SSL",
                        "super.users=User:admin;User:ANONYMOUS");
    }

    @Test
    void theNetworkPolicyOpensOnlyTheExternalPortToEveryAddress() throws IOException {
        Manifest manifest = chart.render(gatewayWith("networkPolicy: {enabled: true, internal: [{podSelector: {}}]}"));
        JsonNode brokers = manifest.statefulSet().at("/spec/selector");

        assertThat(manifest.get("NetworkPolicy", "flotilla").get("spec"))
                .isEqualTo(YAML.readTree("""
                podSelector: %s
                policyTypes: [Ingress]
                ingress:
                  - from: [{podSelector: %1$s}]
                  - {from: [{podSelector: {}}], ports: [{port: 9092}, {port: 9093}, {port: 8081}]}
                  - ports: [{port: 9094}]
                """.formatted(brokers)));
    }

    @Test
    void onlyTheTrustedProxiesReachThePortThatTakesTheirHeaders() throws IOException {
        Manifest manifest = chart.render(gatewayWith("""
                external: {trustedProxies: [10.88.0.0/24, "2001:db8::/64"]}
                networkPolicy: {enabled: true, external: [{podSelector: {matchLabels: {app: edge}}}]}
                """));

        assertThat(manifest.file("server.properties").lines())
                .contains("listener.name.external.proxy.protocol.trusted.proxies=10.88.0.0/24,2001:db8::/64");
        assertThat(manifest.get("NetworkPolicy", "flotilla").at("/spec/ingress/1"))
                .isEqualTo(YAML.readTree("{ports: [{port: 9094}], from: [{podSelector: {matchLabels: {app: edge}}}]}"));
    }

    @Test
    void aRollingUpdateChangesOnlyTheExternalProtocol() throws IOException {
        Chart upgrade = chart.upgrading(chart.render(GatewayTest.VALUES));
        upgrade.render(gatewayWith("external: {protocol: SSL, allowInsecure: true}"));

        assertThat(upgrade.refusal(gatewayWith("internal: {protocol: SASL_SSL}")))
                .contains("The brokers speak PLAINTEXT and SASL_SSL");
        assertThat(chart.upgrading(chart.render("")).refusal(GatewayTest.VALUES))
                .contains("The brokers speak PLAINTEXT,");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            internal: {protocol: TLS}                                      | SASL_PLAINTEXT
            {internal: {protocol: SSL}, tls: {secretName: ""}}             | needs a certificate
            {external: {protocol: SASL_SSL}, auth: {secretName: ""}}       | needs users
            auth: {anonymous: ""}                                          | ACLs would refuse its clients
            auth: {acls: false}                                            | ACLs are off
            external: {protocol: SSL}                                      | without a login
            external: {protocol: SASL_PLAINTEXT, allowInsecure: true}      | name in the TLS handshake
            external: {protocol: SASL_PLAINTEXT, type: ClusterIP}          | tlsSecretName has no effect
            external: {host: kafka.test}                                   | its own DNS name
            external: {host: "10.0.0.{id}"}                                | cannot route 10.0.0.{id}
            external: {bootstrapHost: kafka}                               | cannot route kafka
            external: {bootstrapHost: ""}                                  | Set external.bootstrapHost
            external: {bootstrapHost: broker-7.kafka.test}                 | does not match external.host
            external: {parentRefs: null}                                   | Set external.parentRefs
            external: {advertisedPort: 0}                                  | Set external.advertisedPort
            external: {type: LoadBalancer}                                 | Remove external.advertisedPort
            external: {type: ClusterIP}                                    | only configure routes
            external: {loadBalancerSourceRanges: [10.0.0.0/8]}             | no effect behind a gateway
            external: {trustedProxies: [gateway.test]}                     | trustedProxies
            external: {trustedProxies: [10.0.0.0/8]}                       | could claim any client
            {external: {trustedProxies: [10.0.0.0/8]}, networkPolicy: {enabled: true}} | could claim any client
            networkPolicy: {internal: [{podSelector: {app: shop}}]}        | podSelector
            {networkPolicy: {enabled: true}, serviceMonitor: {enabled: true}} | Add Prometheus
            serviceMonitor: {enabled: true}                                | set metrics.secretName
            metrics: {secretName: scrapes, public: true}                   | contradicts
            properties: {metrics.token: made-up-token-0123456789}          | is a secret
            {external: {protocol: SSL, allowInsecure: true}, auth: {anonymous: superUser}} | all rights to outside clients
            {external: {protocol: SSL}, properties: {ssl.client.auth: required, listener.name.external.ssl.client.auth: none}} | without a login
            """)
    void refusesCombinationsThatCannotWork(String change, String message) throws IOException {
        assertThat(chart.refusal(gatewayWith(change))).contains(message);
    }

    private static String gatewayWith(String change) throws IOException {
        JsonNode merged =
                YAML.readerForUpdating(YAML.readTree(GatewayTest.VALUES)).readValue(change);
        return merged.toString();
    }

    private static void update(Path copy, String... files) {
        for (String file : files) {
            Command.of("cp", "-R", Chart.SOURCE.resolve(file).toString(), copy.toString())
                    .run()
                    .orFail();
        }
    }
}
