package io.flotilla.cli.topic;

import io.flotilla.cli.options.CommandException;
import io.flotilla.cli.options.TimeArgument;
import io.flotilla.cli.options.Usage;
import io.flotilla.cli.output.ProgressLine;
import io.flotilla.cli.output.Terminal;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.restore.Restore;
import io.flotilla.client.restore.RestoreRisk;
import io.flotilla.client.restore.SavedTopics;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** What {@code topic restore} and {@code cluster restore} share: their options, and the frame of a run. */
@NullMarked
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class RestoreOptions {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(
            names = "--from",
            paramLabel = "ID",
            description =
                    "The cluster to restore from, if several have used the store. The command then lists the ids.")
    private @Nullable String from;

    @Option(
            names = {"-r", "--replication-factor"},
            paramLabel = "N",
            description = "Replicas of each partition. Default: as saved.")
    private @Nullable Short replicationFactor;

    @Option(
            names = "--skip-schemas",
            description = "Leave the schema registry alone. Records with schema ids may then decode wrongly.")
    private boolean skipSchemas;

    @Option(
            names = "--before-recovery",
            description =
                    "Where a restore of volumes or a forced recovery has lost records, take the last history from before it.")
    private boolean beforeRecovery;

    @Option(
            names = "--superseded-at",
            paramLabel = "TIME",
            description =
                    "Take the records, settings and offsets that were superseded at this time, which `cluster health` names.")
    private @Nullable Instant supersededAt;

    @Option(
            names = "--until-time",
            paramLabel = "TIME",
            description = "Restore the last cut before this time: " + TimeArgument.FORMS + ".")
    private @Nullable Instant until;

    @Option(names = "--without-acls", description = "Go on although topics return without their ACLs.")
    private boolean withoutAcls;

    @Option(names = "--without-state", description = "Go on although Streams or Connect would lack state topics.")
    private boolean withoutState;

    @Option(
            names = "--allow-skipped-input",
            description = "Go on although source connectors could skip input whose records were lost.")
    private boolean allowSkippedInput;

    @Option(names = "--keep-expired", description = "Set retention.ms=-1 on topics with records past their retention.")
    private boolean keepExpired;

    @Option(names = "--drop-expired", description = "Go on although retention will delete restored records at once.")
    private boolean dropExpired;

    @Option(names = "--again", description = "Repeat a finished restore, which brings back what was deleted since.")
    private boolean again;

    @Option(
            names = "--newest-offsets",
            description = "Give groups their newest saved offsets. They may then skip input whose output was lost.")
    private boolean newestOffsets;

    @Option(
            names = "--newest-records",
            description =
                    "Take all saved records instead of ending at the cut. The last transactions may then return in part.")
    private boolean newestRecords;

    @Option(names = "--at-cut", description = "End at the cut although it is old, or some partitions cannot end there.")
    private boolean atCut;

    private Set<RestoreRisk> accepted() {
        Set<RestoreRisk> risks = EnumSet.allOf(RestoreRisk.class);
        risks.removeIf(risk -> switch (risk) {
            case NO_ACLS -> !withoutAcls;
            case NO_STATE -> !withoutState;
            case SKIPPED_INPUT -> !allowSkippedInput;
            case NO_CUT -> !newestRecords;
            case UNFIT_CUT, DELAYED_UPLOADS -> !atCut;
            case LOST_HISTORY -> true;
            case EXPIRED -> !dropExpired;
            case REPEATED -> !again;
        });
        return risks;
    }

    public @Nullable String from() {
        return from;
    }

    boolean hasTime() {
        return until != null;
    }

    /** Lists the store, does the work and prints its result. Then it throws {@link CommandException} if anything was not restored. */
    public <T> void run(
            Supplier<KafkaClient> connect,
            @Nullable String topic,
            boolean dryRun,
            BiFunction<SavedTopics, Restore, T> work,
            BiConsumer<T, Restore.@Nullable ChosenCut> print) {
        new Usage(spec)
                .require(replicationFactor == null || replicationFactor > 0, "--replication-factor must be 1 or more");
        new Usage(spec).require(!(keepExpired && dropExpired), "Give either --keep-expired or --drop-expired.");
        new Usage(spec).require(!(newestRecords && atCut), "Give either --newest-records or --at-cut.");
        new Usage(spec)
                .require(!beforeRecovery || supersededAt == null, "Give either --before-recovery or --superseded-at.");
        for (String other : List.of("--before-recovery", "--superseded-at", "--newest-offsets", "--newest-records")) {
            new Usage(spec).requireAtMostOne("--until-time", other);
        }
        PrintWriter err = spec.commandLine().getErr();

        Restore restore;
        T result;
        try (KafkaClient client = connect.get();
                ProgressLine line = new ProgressLine(err, Terminal.shows("stderr"))) {
            SavedTopics saved = SavedTopics.read(client, topic);
            saved.problems().forEach(problem -> line.note("warning: " + problem));
            restore = new Restore(
                    client,
                    saved,
                    new Restore.Options(
                            replicationFactor,
                            dryRun,
                            skipSchemas,
                            beforeRecovery,
                            supersededAt == null ? 0 : supersededAt.toEpochMilli(),
                            until,
                            newestOffsets,
                            newestRecords,
                            keepExpired,
                            accepted()),
                    RestoreRun.progress(line));
            result = work.apply(saved, restore);
        }
        print.accept(result, restore.chosenCut().orElse(null));
        RestoreRun.finish(restore, spec.commandLine());
    }
}
