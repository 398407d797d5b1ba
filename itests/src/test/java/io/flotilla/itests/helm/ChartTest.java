package io.flotilla.itests.helm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The objects that the chart renders, and the values that it refuses. */
@Tag("full")
class ChartTest {
    static final String EVERYTHING = """
            interBroker: {secretName: brokers}
            tls: {secretName: tls}
            auth: {secretName: users}
            external: {enabled: true, host: "broker-{id}.kafka.test", loadBalancerSourceRanges: [10.0.0.0/8]}
            console: {enabled: true, allowedHosts: [console.test]}
            schemaRegistry: {enabled: true}
            tieredStorage: {url: "s3://bucket/prefix", region: eu-west-1, endpoint: "https://s3.test", secretName: s3}
            metrics: {secretName: scrapes}
            serviceMonitor: {enabled: true, labels: {release: prometheus}}
            serviceAccount: {annotations: {role: brokers}}
            image: {tag: "1.0", pullSecrets: [registry]}
            persistence: {storageClass: ssd}
            podLabels: {team: data}
            podAnnotations: {owner: data}
            priorityClassName: high
            nodeSelector: {disk: ssd}
            tolerations: [{key: dedicated, operator: Exists}]
            jvmOptions: -Xss1m
            extraEnv: [{name: TZ, value: UTC}]
            extraVolumes: [{name: extra, emptyDir: {}}]
            extraVolumeMounts: [{name: extra, mountPath: /extra}]
            """;

    private static final String UNDECIDED = "internal: {allowInsecure: false}\n";

    private final Chart chart = Chart.load();

    @Test
    void passesLint() {
        chart.lint("");
        chart.onKubernetes("1.27.0").lint(EVERYTHING);
    }

    @Test
    void rendersTheManualsValues() throws IOException {
        List<String> examples = Pattern.compile("(?s)```yaml\n(.*?)```")
                .matcher(Files.readString(Path.of("../docs/operate/kubernetes.md")))
                .results()
                .map(match -> match.group(1))
                .toList();
        String values = "";
        for (String example : examples) {
            values += example;
            chart.render(values);
        }
        assertThat(chart.render(values).all("Service")).hasSize(7);
    }

    @Test
    void aMirrorLinksLoginComesFromASecret() throws IOException {
        String page = Files.readString(Path.of("../docs/operate/mirroring.md"));
        Manifest manifest = chart.render(page.replaceFirst("(?s).*?```yaml\n(.*?)```.*", "$1"));
        String variable = "FLOTILLA_MIRROR_LINK_OLD_SASL_JAAS_CONFIG";

        assertThat(manifest.file("server.properties")).contains("mirror.link.old.bootstrap.servers=kafka-1:9093");
        assertThat(Manifest.named(manifest.container().get("env"), variable)
                        .at("/valueFrom/secretKeyRef/key")
                        .asText())
                .isEqualTo("jaas");
        assertThat(chart.refusal("properties: {mirror.link.old.sasl.jaas.config: secret}"))
                .contains(variable);
    }

    @Test
    void azureTakesAKeyASasOrAWorkloadIdentity() throws IOException {
        String values = "tieredStorage: {url: 'azure://acme/logs', %s}";
        Manifest key = chart.render(values.formatted("secretName: azure, endpoint: 'https://acme.blob.test'"));
        Manifest sas = chart.render(values.formatted("secretName: azure, azureSecretKey: AZURE_STORAGE_SAS_TOKEN"));
        Manifest identity = chart.render(values.formatted("azureClientId: brokers"));

        assertThat(key.file("server.properties")).contains("remote.storage.azure.endpoint=https://acme.blob.test");
        assertThat(key.container().get("env").findValuesAsText("key")).containsExactly("AZURE_STORAGE_KEY");
        assertThat(sas.container().get("env").findValuesAsText("key")).containsExactly("AZURE_STORAGE_SAS_TOKEN");
        assertThat(template(key).findValuesAsText("azure.workload.identity/use"))
                .isEmpty();
        assertThat(template(identity).findValuesAsText("azure.workload.identity/use"))
                .containsExactly("true");
        assertThat(identity.get("ServiceAccount", "flotilla").findValuesAsText("azure.workload.identity/client-id"))
                .containsExactly("brokers");
    }

    @Test
    void theSchemaRegistryIsOnTheClientsServiceOnRequest() throws IOException {
        Manifest off = chart.render("");
        Manifest on = chart.render("schemaRegistry: {enabled: true}");

        assertThat(off.file("server.properties")).doesNotContain("schema.registry");
        assertThat(off.get("Service", "flotilla").at("/spec/ports")).hasSize(1);
        assertThat(on.file("server.properties")).contains("schema.registry.listener=0.0.0.0:8081");
        JsonNode port = Manifest.named(on.get("Service", "flotilla").at("/spec/ports"), "registry");
        assertThat(Manifest.named(
                                on.container().get("ports"),
                                port.get("targetPort").asText())
                        .get("containerPort")
                        .asInt())
                .isEqualTo(8081);
        assertThat(chart.refusal("properties: {console.schema.registry.basic.auth.user.info: 'a:b'}"))
                .contains("is a secret");
        assertThat(chart.refusal("properties: {iceberg.catalog.s3.secret-access-key: a}"))
                .contains("FLOTILLA_ICEBERG_CATALOG_S3_SECRET___ACCESS___KEY");
    }

    @Test
    void runsTheImageOfThisRelease() throws IOException {
        String version = new YAMLMapper()
                .readTree(Chart.SOURCE.resolve("Chart.yaml").toFile())
                .get("appVersion")
                .asText();
        assertThat(Files.readString(Path.of("../pom.xml"))).contains("\n  <version>" + version + "</version>");
        assertThat(chart.render("").container().get("image").asText()).isEqualTo("flotilla:" + version);
    }

    @Test
    void brokersStartTogetherAndLeaveOneAtATime() throws IOException {
        Manifest manifest = chart.render("replicas: 9");
        JsonNode spec = manifest.statefulSet().get("spec");
        JsonNode headless = manifest.get("Service", spec.get("serviceName").asText());
        JsonNode budget = manifest.get("PodDisruptionBudget", "flotilla");

        assertThat(spec.get("podManagementPolicy").asText()).isEqualTo("Parallel");
        assertThat(headless.at("/spec/clusterIP").asText()).isEqualTo("None");
        assertThat(headless.at("/spec/publishNotReadyAddresses").asBoolean()).isTrue();
        assertThat(budget.at("/spec/maxUnavailable").asInt()).isOne();
        assertThat(budget.at("/spec/selector")).isEqualTo(spec.get("selector"));
        assertThat(manifest.podSpec().findValues("matchLabels"))
                .hasSize(3)
                .containsOnly(spec.at("/selector/matchLabels"));
    }

    @Test
    void scalingChangesNeitherVotersNorPods() throws IOException {
        Manifest three = chart.render(EVERYTHING);
        Manifest seven = chart.upgrading(three).render(EVERYTHING + "replicas: 7");

        assertThat(seven.all("ConfigMap")).isEqualTo(three.all("ConfigMap"));
        assertThat(template(seven)).isEqualTo(template(three));
        assertThat(seven.all("Service")).hasSize(three.all("Service").size() + 4);
    }

    @Test
    void aChangedPropertyRestartsThePods() throws IOException {
        Manifest changed = chart.render("properties: {log.segment.bytes: 536870912, logging.format: json}");

        assertThat(changed.file("server.properties").lines())
                .contains("log.segment.bytes=536870912", "logging.format=json");
        assertThat(template(changed)).isNotEqualTo(template(chart.render("")));
    }

    @Test
    void onlyAnOldKubernetesNeedsTheRightToReadNodes() throws IOException {
        Manifest recent = chart.render("");
        assertThat(recent.all("ClusterRole")).isEmpty();
        assertThat(recent.podSpec().has("initContainers")).isFalse();

        Manifest old = chart.onKubernetes("1.34.2-eks-1").render("");
        assertThat(old.all("ClusterRole").get(0).get("rules"))
                .hasToString("[{\"apiGroups\":[\"\"],\"resources\":[\"nodes\"],\"verbs\":[\"get\"]}]");
        assertThat(old.podSpec().at("/initContainers/0/volumeMounts").findValuesAsText("name"))
                .contains("api", "zone");
        assertThat(old.container().get("volumeMounts").findValuesAsText("name")).doesNotContain("api");
        assertThat(old.podSpec().get("automountServiceAccountToken").asBoolean(true))
                .isFalse();
    }

    @Test
    void noContainerHasPrivileges() throws IOException {
        JsonNode pod = chart.onKubernetes("1.27.0").render(EVERYTHING).podSpec();

        assertThat(pod.at("/securityContext/runAsNonRoot").asBoolean()).isTrue();
        assertThat(List.of(pod.at("/initContainers/0/securityContext"), pod.at("/containers/0/securityContext")))
                .containsOnly(new YAMLMapper().readTree("""
                        {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}"""));
    }

    @Test
    void s3CredentialsComeFromTheirSecret() throws IOException {
        Manifest manifest = chart.render(EVERYTHING);

        for (String key : List.of("AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY")) {
            assertThat(Manifest.named(manifest.container().get("env"), key).at("/valueFrom/secretKeyRef"))
                    .hasToString("{\"name\":\"s3\",\"key\":\"" + key + "\"}");
        }
        assertThat(manifest.file("server.properties").lines())
                .contains("remote.storage.url=s3://bucket/prefix", "remote.storage.s3.endpoint=https://s3.test");
    }

    @Test
    void prometheusScrapesEachBrokerOnce() throws IOException {
        Manifest manifest = chart.render(EVERYTHING);
        JsonNode monitor = manifest.get("ServiceMonitor", "flotilla").get("spec");

        assertThat(manifest.all("Service"))
                .filteredOn(service -> service.at("/metadata/labels")
                        .properties()
                        .containsAll(monitor.at("/selector/matchLabels").properties()))
                .singleElement()
                .satisfies(service -> assertThat(service.at("/spec/ports").findValues("name"))
                        .contains(monitor.at("/endpoints/0/port")));
        assertThat(monitor.findValuesAsText("replacement")).containsExactly("flotilla/streams/flotilla");
    }

    @Test
    void prometheusAndTheBrokersReadTheSameToken() throws IOException {
        Manifest manifest = chart.render(EVERYTHING);
        JsonNode sent = manifest.get("ServiceMonitor", "flotilla").at("/spec/endpoints/0/authorization/credentials");

        assertThat(sent.path("name").asText()).isEqualTo("scrapes");
        assertThat(manifest.get("StatefulSet", "flotilla").at("/spec/template/spec/containers/0/env"))
                .filteredOn(variable -> variable.get("name").asText().equals("FLOTILLA_METRICS_TOKEN"))
                .extracting(variable -> variable.at("/valueFrom/secretKeyRef"))
                .containsExactly(sent);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            image: {repository: ""}                                 | Build the image
            replica: 3                                              | replica
            metadataVoters: 2                                       | metadataVoters
            replicas: 1                                             | needs metadataVoters=1
            heap: 2g                                                | less than twice the heap
            terminationGracePeriodSeconds: 10                       | Set it to 30 or more
            decommissioned: [2]                                     | delete the claim data-flotilla-2
            tls: {secretName: tls}                                  | set interBroker.secretName
            properties: {controller.quorum.voters: x}               | The chart sets controller.quorum.voters
            properties: {ssl.key.password: x}                       | add FLOTILLA_SSL_KEY_PASSWORD
            properties: {num: {partitions: 3}}                      | escape the dots
            external: {enabled: true, type: NodePort}               | without TLS or without a login
            external: {enabled: true, allowInsecure: true}          | broker-{id}.example.com
            external: {enabled: true, allowInsecure: true, type: NodePort, nodePorts: {first: 31089}} | port of broker 1
            tieredStorage: {secretName: s3}                         | Set tieredStorage.url
            tieredStorage: {url: "s3://bucket", azureClientId: id}  | needs an azure:// URL
            tieredStorage: {url: "file:///history"}                 | ReadWriteMany
            """)
    void refusesValuesThatCannotWork(String values, String message) {
        assertThat(chart.refusal(values)).contains(message);
    }

    @Test
    void refusesUpgradesThatWouldHarmTheCluster() throws IOException {
        Chart upgrade = chart.upgrading(chart.render("replicas: 5"));
        String tls = "replicas: 5\ntls: {secretName: tls}\ninterBroker: {secretName: brokers}\n";

        assertThat(upgrade.refusal("{replicas: 5, metadataVoters: 5}")).contains("Set metadataVoters");
        assertThat(upgrade.refusal("decommissioned: [4]")).contains("flotilla broker decommission 3");
        assertThat(upgrade.refusal(tls)).contains("The brokers speak PLAINTEXT");
        upgrade.render("decommissioned: [3, 4]");
        upgrade.render(tls + "updateStrategy: {type: OnDelete}");
    }

    @Test
    void anInstallationMustSayWhoMayConnect() throws IOException {
        String secrets = UNDECIDED + "interBroker: {secretName: brokers}\n";
        String tls = secrets + "tls: {secretName: tls}\n";

        assertThat(chart.refusal(UNDECIDED)).contains("Choose who may connect");
        assertThat(chart.refusal(tls)).contains("Choose who may connect");
        assertThat(chart.refusal("""
                        internal: {allowInsecure: false, protocol: PLAINTEXT}
                        interBroker: {secretName: brokers}
                        auth: {secretName: users, acls: false}
                        """)).contains("Choose who may connect");
        chart.render(secrets + "auth: {secretName: users}");
        chart.render(tls + "properties: {ssl.client.auth: required}");
        assertThat(chart.render(UNDECIDED + "networkPolicy: {enabled: true, internal: [{podSelector: {}}]}")
                        .get("NetworkPolicy", "flotilla")
                        .at("/spec/ingress/1/from"))
                .hasToString("[{\"podSelector\":{}}]");
    }

    @Test
    void anUpgradeNeitherCutsClientsOffNorOpensARelease() throws IOException {
        Manifest released = new Chart(Chart.previous(), chart.kubernetesVersion()).render("");
        String unguarded = UNDECIDED + "updateGuard: false";
        Manifest upgraded = chart.upgrading(released).render(unguarded);

        assertThat(upgraded.all("NetworkPolicy")).isEmpty();
        assertThat(chart.upgrading(upgraded).render(unguarded).all("NetworkPolicy"))
                .isEmpty();
        Manifest closed = chart.render(UNDECIDED + "networkPolicy: {enabled: true}");
        assertThat(chart.upgrading(closed).refusal(unguarded)).contains("Choose who may connect");
    }

    private static JsonNode template(Manifest manifest) {
        return manifest.statefulSet().at("/spec/template");
    }
}
