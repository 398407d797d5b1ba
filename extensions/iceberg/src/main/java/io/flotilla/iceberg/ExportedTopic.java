package io.flotilla.iceberg;

import io.flotilla.broker.component.BrokerCore;
import io.flotilla.broker.config.iceberg.IcebergTopic;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.PeriodicTask;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.iceberg.commit.Committer;
import io.flotilla.iceberg.export.Jobs;
import io.flotilla.iceberg.progress.Progress;
import io.flotilla.iceberg.progress.Target;
import io.flotilla.iceberg.upkeep.TableUpkeep;
import io.flotilla.wire.message.ExportTableRequest;
import io.flotilla.wire.message.ExportTableResponse;
import java.util.OptionalInt;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** This broker's part in one topic's table: its jobs, and the committer and upkeep while it leads partition 0. Confined to the loop. */
final class ExportedTopic {
    private record Running(Committer committer, PeriodicTask steps, TableUpkeep upkeep, PeriodicTask upkeepSteps) {}

    private final BrokerCore core;
    private final EventLoop loop;
    private final Target target;
    private final Jobs jobs;
    private @Nullable Running running;

    ExportedTopic(BrokerCore core, EventLoop loop, Target target, Jobs jobs) {
        this.core = core;
        this.loop = loop;
        this.target = target;
        this.jobs = jobs;
    }

    Target target() {
        return target;
    }

    ExportTableResponse answer(ExportTableRequest request) {
        for (int partition = 0; partition < request.offsets().size(); partition++) {
            core.tables()
                    .exported(
                            new PartitionId(target.topicId(), partition),
                            target.table(),
                            request.offsets().get(partition),
                            Progress.leaderEpoch(request.leaderEpochs(), partition));
        }
        return jobs.answer(request);
    }

    /** Starts or stops the committer. */
    void followLeadership(Committer.Context context, TableUpkeep.Context upkeepContext) {
        OptionalInt leader = core.leader(new PartitionId(target.topicId(), 0));
        if (!leader.equals(OptionalInt.of(core.config().nodeId()))) {
            stopCommitter();
        } else if (running == null) {
            Committer committer = new Committer(target, new TopicBrokers(core, target.topicId()), context);
            TableUpkeep upkeep = new TableUpkeep(target, committer.lock(), upkeepContext);
            running = new Running(
                    committer,
                    PeriodicTask.adaptive(loop, context.intervalMs(), () -> step(committer)),
                    upkeep,
                    PeriodicTask.adaptive(loop, context.intervalMs(), upkeep::step));
            report(committer);
            running.steps().start(0);
            if (target.settings().upkeep() != IcebergTopic.Upkeep.OFF) {
                running.upkeepSteps().start();
            }
        }
    }

    private CompletionStage<Long> step(Committer committer) {
        return committer.step().whenCompleteAsync((delayMs, failure) -> report(committer), loop);
    }

    private void report(Committer committer) {
        if (running != null && running.committer() == committer) {
            core.tables()
                    .report(
                            target.topicId(),
                            committer
                                    .status()
                                    .withUpkeepProblem(running.upkeep().problem()));
        }
    }

    void stop() {
        stopCommitter();
        jobs.cancelAll();
    }

    private void stopCommitter() {
        if (running != null) {
            running.steps().stop();
            running.committer().stop();
            running.upkeepSteps().stop();
            running.upkeep().stop();
            running = null;
            core.tables().clear(target.topicId());
        }
    }
}
