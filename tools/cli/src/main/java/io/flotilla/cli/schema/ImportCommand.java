package io.flotilla.cli.schema;

import io.flotilla.cli.options.CommandConfig;
import io.flotilla.cli.options.CommandException;
import io.flotilla.cli.options.Registries;
import io.flotilla.cli.output.Escapes;
import io.flotilla.cli.output.Json;
import io.flotilla.cli.output.ProgressLine;
import io.flotilla.cli.output.TerminalWriter;
import io.flotilla.schemas.client.RegistryClient;
import io.flotilla.schemas.client.RegistryException;
import io.flotilla.schemas.client.SchemaImport;
import io.flotilla.wire.text.Amounts;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code flotilla schema import}. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields
@Command(
        name = "import",
        description = {
            "Copy all subjects, versions and settings from another registry, with the same ids. It only reads from there.",
            "Meanwhile this registry is in mode IMPORT and refuses other schemas. Run it again to continue or catch up.",
            "It lists the schemas that this registry cannot take, reserves their ids, copies the rest and exits with 1."
        })
final class ImportCommand extends RegistryCommand {
    private static final long STOP_PATIENCE_SECONDS = 10;

    @Option(names = "--from", paramLabel = "URL", required = true, description = "The registry to copy.")
    private String from;

    @Option(
            names = "--from-config",
            paramLabel = "FILE",
            description = "Its client properties: basic.auth.user.info, bearer.auth.token, schema.registry.ssl.*.")
    private @Nullable Path fromConfig;

    @Option(
            names = "--stay-in-import",
            description = "Leave mode IMPORT on, while clients still register at the source.")
    private boolean stayInImport;

    @Option(names = "--dry-run", description = "Compare the registries, and change nothing.")
    private boolean dryRun;

    @Option(names = "--json", description = Json.HELP)
    private boolean json;

    private volatile boolean stopping;

    @Override
    public Integer call() {
        PrintWriter err = spec.commandLine().getErr();
        RegistryClient source = new Registries(
                        spec,
                        fromConfig == null ? null : new CommandConfig(fromConfig),
                        warning -> err.println("warning: " + warning))
                .named("--from", from);
        RegistryClient target = connect();
        long start = System.nanoTime();
        SchemaImport work;
        try (ProgressLine line = new ProgressLine(err, TerminalWriter.isBehind(err))) {
            work = new SchemaImport(source, target, (doing, done, total) -> {
                if (stopping) {
                    throw new CommandException("interrupted; run the command again to continue");
                }
                line.show(
                        Duration.ofNanos(System.nanoTime() - start),
                        (double) done / total,
                        doing + ": " + done + " of " + total);
            });
            work.plan();
            if (!dryRun) {
                run(work);
            }
        }
        warnOfModes(work, err);
        print(work.summary(), work.skipped(), target.mode(""));
        return work.skipped().isEmpty() ? 0 : 1;
    }

    private static void warnOfModes(SchemaImport work, PrintWriter err) {
        try {
            for (String scope : work.readOnlyAtSource()) {
                err.printf(
                        "warning: %s is read-only at the source, but not here; after the last import, set that with `flotilla schema mode`%n",
                        scope.isEmpty() ? "the registry" : Escapes.line(scope));
            }
        } catch (RegistryException e) {
            err.println("warning: cannot compare the modes, which an import does not copy: "
                    + Escapes.line(String.valueOf(e.getMessage())));
        }
    }

    /** Ctrl-C waits until the import has restored the mode. */
    private void run(SchemaImport work) {
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        Thread onInterrupt = new Thread(
                () -> {
                    stopping = true;
                    ended.completeOnTimeout(false, STOP_PATIENCE_SECONDS, TimeUnit.SECONDS)
                            .join();
                },
                "interrupted");
        Runtime.getRuntime().addShutdownHook(onInterrupt);
        try {
            work.run(stayInImport);
        } finally {
            ended.complete(true);
            if (!stopping) {
                Runtime.getRuntime().removeShutdownHook(onInterrupt);
            }
        }
    }

    private void print(SchemaImport.Plan plan, List<SchemaImport.Skipped> skipped, String mode) {
        if (json) {
            out().println(Json.of(Json.object(
                    "subjects",
                    plan.subjects(),
                    "copied",
                    plan.toCopy(),
                    "present",
                    plan.present(),
                    "softDeleted",
                    plan.toDelete(),
                    "mode",
                    mode,
                    "dryRun",
                    dryRun,
                    "skipped",
                    skipped.stream()
                            .map(one -> Json.object(
                                    "subject",
                                    one.subject(),
                                    "version",
                                    one.version(),
                                    "id",
                                    one.id(),
                                    "reason",
                                    one.reason()))
                            .toList())));
            return;
        }
        out().printf(
                        "%s %s of %s; already present: %d, soft-deleted: %d%n",
                        dryRun ? "Would import" : "Imported",
                        Amounts.count(plan.toCopy(), "version"),
                        Amounts.count(plan.subjects(), "subject"),
                        plan.present(),
                        plan.toDelete());
        if (!skipped.isEmpty()) {
            out().printf(
                            "Skipped %s. The ids stay reserved, and records with them cannot be decoded here:%n",
                            Amounts.count(skipped.size(), "version"));
            skipped.forEach(one -> out().printf(
                            "  version %d of %s (id %d): %s%n",
                            one.version(), Escapes.line(one.subject()), one.id(), Escapes.line(one.reason())));
        }
        out().println(dryRun ? "Dry run: nothing was changed" : "The registry's mode is " + Escapes.line(mode));
    }
}
