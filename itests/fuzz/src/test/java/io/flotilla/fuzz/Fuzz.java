package io.flotilla.fuzz;

import com.code_intelligence.jazzer.Jazzer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/** Runs Jazzer on one parser. A target has Jazzer's {@code fuzzerTestOneInput(byte[])}, and {@code seeds()} for a first corpus. */
public final class Fuzz {
    /** By name, because Jazzer instruments only the classes that load after it has started. */
    private static final Map<String, String> TARGETS = Map.ofEntries(
            Map.entry("requests", "io.flotilla.fuzz.RequestFuzzer"),
            Map.entry("topic-rules", "io.flotilla.fuzz.TopicRulesFuzzer"),
            Map.entry("generations", "io.flotilla.broker.objectstore.generation.GenerationFuzzer"),
            Map.entry("cuts", "io.flotilla.broker.objectstore.restore.CutFuzzer"),
            Map.entry("old-messages", "io.flotilla.wire.record.OldMessageFuzzer"),
            Map.entry("short-texts", "io.flotilla.fuzz.ShortTextFuzzer"),
            Map.entry("saved-lists", "io.flotilla.broker.objectstore.backup.SavedListFuzzer"),
            Map.entry("store-names", "io.flotilla.broker.objectstore.backup.StoreNameFuzzer"),
            Map.entry("azure-credentials", "io.flotilla.azure.CredentialsFuzzer"),
            Map.entry("offset-keys", "io.flotilla.fuzz.OffsetKeyFuzzer"),
            Map.entry("undo-lists", "io.flotilla.broker.objectstore.undo.UndoListFuzzer"),
            Map.entry("directory-files", "io.flotilla.log.dir.DirectoryFileFuzzer"),
            Map.entry("responses", "io.flotilla.fuzz.ResponseFuzzer"),
            Map.entry("payloads", "io.flotilla.fuzz.PayloadFuzzer"),
            Map.entry("connect-types", "io.flotilla.schemas.model.ConnectTypeFuzzer"),
            Map.entry("rule-files", "io.flotilla.cli.apply.RuleFileFuzzer"),
            Map.entry("saved-state", "io.flotilla.broker.objectstore.cluster.SavedStateFuzzer"),
            Map.entry("log-files", "io.flotilla.fuzz.LogFileFuzzer"),
            Map.entry("handshake", "io.flotilla.fuzz.HandshakeFuzzer"),
            Map.entry("proxy-headers", "io.flotilla.broker.net.ProxyHeaderFuzzer"),
            Map.entry("tokens", "io.flotilla.broker.authn.TokenFuzzer"),
            Map.entry("client-files", "io.flotilla.cli.oauth.ClientFileFuzzer"),
            Map.entry("dead-letters", "io.flotilla.client.queues.DeadLetterFuzzer"),
            Map.entry("searches", "io.flotilla.fuzz.SearchFuzzer"),
            Map.entry("json-lines", "io.flotilla.cli.records.JsonLinesFuzzer"),
            Map.entry("json-fields", "io.flotilla.fuzz.JsonFieldFuzzer"),
            Map.entry("record-types", "io.flotilla.fuzz.RecordTypeFuzzer"),
            Map.entry("offset-files", "io.flotilla.cli.group.OffsetFileFuzzer"),
            Map.entry("times", "io.flotilla.fuzz.TimeFuzzer"),
            Map.entry("definitions", "io.flotilla.cli.apply.DefinitionsFuzzer"),
            Map.entry("user-dumps", "io.flotilla.fuzz.UserDumpFuzzer"),
            Map.entry("batches", "io.flotilla.fuzz.BatchFuzzer"),
            Map.entry("protobuf-schemas", "io.flotilla.fuzz.ProtobufSchemaFuzzer"),
            Map.entry("protobuf-payloads", "io.flotilla.fuzz.ProtobufPayloadFuzzer"),
            Map.entry("avro-json", "io.flotilla.fuzz.AvroAndJsonFuzzer"),
            Map.entry("sasl", "io.flotilla.broker.authn.SaslFuzzer"),
            Map.entry("peers", "io.flotilla.broker.replica.PeerFrameFuzzer"),
            Map.entry("properties", "io.flotilla.broker.config.PropertiesFuzzer"),
            Map.entry("table-offsets", "io.flotilla.iceberg.catalog.StoredProgressFuzzer"),
            Map.entry("rows", "io.flotilla.fuzz.RowFuzzer"));

    private Fuzz() {}

    /** Takes {@code seed TARGET SECONDS}, which writes the first corpus and then starts a process for {@code run TARGET SECONDS}. */
    public static void main(String[] args) throws IOException, ReflectiveOperationException, InterruptedException {
        String target = TARGETS.get(args[1]);
        if (target == null) {
            throw new IllegalArgumentException("Set -Dfuzz.target to one of " + new TreeSet<>(TARGETS.keySet()));
        }
        Path corpus = Files.createDirectories(Path.of("corpus", args[1]));
        if (args[0].equals("seed")) {
            List<?> seeds = (List<?>) Class.forName(target).getMethod("seeds").invoke(null);
            for (int i = 0; i < seeds.size(); i++) {
                Files.write(corpus.resolve("seed-" + i), (byte[]) seeds.get(i));
            }
            System.exit(runInNewProcess(args[1], args[2]));
        }
        // Resolves no name through DNS, whatever a fuzzed configuration says.
        System.setProperty(
                "jdk.net.hosts.file",
                Files.writeString(Path.of("hosts"), "127.0.0.1 localhost\n").toString());
        Jazzer.main(new String[] {
            "--target_class=" + target,
            "--instrumentation_includes=io.flotilla.**",
            // Operators write regular expressions into ssl.principal.mapping.rules on purpose.
            "--disabled_hooks=com.code_intelligence.jazzer.sanitizers.RegexInjection",
            "-max_total_time=" + args[2],
            "-max_len=4096",
            "-print_final_stats=1",
            corpus.toString()
        });
    }

    /**
     * Seeding has loaded the parser's classes, so Jazzer needs another process. Maven must not start that one: on Linux it would inherit
     * Maven's peak resident memory, which after a build exceeds libFuzzer's limit.
     */
    private static int runInNewProcess(String target, String seconds) throws IOException, InterruptedException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String classPath = System.getProperty("java.class.path");
        // A small heap turns an allocation that the input's size does not justify into a finding.
        return new ProcessBuilder(java, "-Xmx256m", "-cp", classPath, Fuzz.class.getName(), "run", target, seconds)
                .inheritIO()
                .start()
                .waitFor();
    }

    /** Fails the run unless a property holds. */
    public static void check(boolean holds, String otherwise) {
        if (!holds) {
            throw new AssertionError(otherwise);
        }
    }
}
