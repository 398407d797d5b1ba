package io.flotilla.sim.workloads.transactions;

import io.flotilla.check.History;
import io.flotilla.sim.oracles.ClientOracle;
import io.flotilla.sim.workloads.Directory;
import io.flotilla.sim.workloads.Workload;
import io.flotilla.sim.workloads.transactions.TransactionalProducer.Protocol;
import io.flotilla.sim.workloads.transactions.TransactionalProducer.Settings;
import io.flotilla.sim.workloads.transactions.TransactionalProducer.Status;
import io.flotilla.sim.world.SimClient;
import io.flotilla.sim.world.SimWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * An application that runs one transaction after another under one transactional id. Its instances crash, stall and are replaced while
 * they still run. Each draws its protocol and timeout.
 */
@NullMarked
public final class TransactionalApplication implements Workload {
    private static final int MIN_TIMEOUT_MS = 700;
    private static final int MAX_TIMEOUT_MS = 4_000;
    private static final long DELIVERY_TIMEOUT_MS = 6_000;
    private static final long IDLE_MS = 50;
    private static final long RESTART_MS = 50;
    private static final long RETRY_BACKOFF_MS = 100;

    /** What happens to a transaction, apart from faults. */
    private enum Plan {
        COMMIT(18),
        ABORT(4),
        /** The delivery timeout expires while the batches are in flight, so the abort races with them. */
        EXPIRE(4),
        /** The commit comes after the transaction's timeout. */
        STALL(1),
        /** The instance dies at some point of the transaction, perhaps during the commit. */
        CRASH(2),
        /** Another instance starts, and this one goes on as a zombie. */
        REPLACE(2),
        /** The instance dies before it ends the transaction, and the next one takes another id: only the timeout aborts it. */
        ABANDON(1);

        private final int weight;

        Plan(int weight) {
            this.weight = weight;
        }
    }

    /**
     * What all applications of a run share.
     *
     * @param clients makes the client of an instance with this name
     * @param pauseMs the mean time between the beginnings of two transactions
     * @param riskyOneIn one of so many transactions draws a {@link Plan}, and the others commit
     */
    public record Context(
            SimWorld world,
            Function<String, SimClient> clients,
            History history,
            ClientOracle oracle,
            int brokers,
            int pauseMs,
            int riskyOneIn) {
        public Context(
                SimWorld world,
                Function<String, SimClient> clients,
                History history,
                ClientOracle oracle,
                int brokers,
                int pauseMs) {
            this(world, clients, history, oracle, brokers, pauseMs, 1);
        }
    }

    private final String name;
    private final Context context;
    private final BiFunction<SimClient, Directory, TransactionJob> jobs;
    private final RandomGenerator random;
    private final List<Instance> running = new ArrayList<>();
    private int instances;
    private int abandonedIds;
    private boolean restarting = true;

    /** How often {@link #conclude} was called, and how often before the last committed transaction began. */
    private int conclusions;

    private int committedAfter;

    public TransactionalApplication(
            String name, Context context, BiFunction<SimClient, Directory, TransactionJob> jobs) {
        this.name = name;
        this.context = context;
        this.jobs = jobs;
        this.random = context.world().newRandom();
    }

    @Override
    public void start() {
        startAfter(0);
    }

    /** From now on it only commits, at least once more. */
    @Override
    public void conclude() {
        conclusions++;
    }

    @Override
    public @Nullable String unfinished() {
        if (restarting) {
            return name + " is restarting";
        }
        return running.stream()
                .map(Instance::unfinished)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    private void startAfter(long delayMs) {
        restarting = true;
        context.world().after(delayMs * SimWorld.MILLIS, () -> {
            restarting = false;
            Instance instance = new Instance(context.clients().apply(name + "." + ++instances));
            running.add(instance);
            instance.client.after(0, () -> instance.producer.init(instance::recover));
        });
    }

    private Plan drawPlan() {
        if (context.riskyOneIn() > 1 && random.nextInt(context.riskyOneIn()) > 0) {
            return Plan.COMMIT;
        }
        int total = 0;
        Plan drawn = Plan.COMMIT;
        for (Plan plan : Plan.values()) {
            total += plan.weight;
            drawn = random.nextInt(total) < plan.weight ? plan : drawn;
        }
        return drawn;
    }

    private final class Instance {
        private final SimClient client;
        private final TransactionalProducer producer;
        private final TransactionJob job;
        private final int timeoutMs = random.nextInt(MIN_TIMEOUT_MS, MAX_TIMEOUT_MS);
        private boolean zombie;
        private boolean idle;

        Instance(SimClient client) {
            Directory directory = new Directory(client, context.brokers());
            Protocol protocol = random.nextBoolean() ? Protocol.V1 : Protocol.V2;
            Settings settings = new Settings(name + "-" + abandonedIds, protocol, timeoutMs);
            this.client = client;
            this.producer = new TransactionalProducer(client, context.history(), directory, context.oracle(), settings);
            this.job = jobs.apply(client, directory);
            client.after(0, () -> directory.refresh(TransactionWorkload.TOPICS));
        }

        @Nullable
        String unfinished() {
            if (!idle || job.hasWork(isConcluded())) {
                return producer.trouble() + "; " + job.unfinished();
            }
            String left = job.unfinished();
            return left == null ? null : client.name() + " " + left;
        }

        private boolean isConcluded() {
            return conclusions > 0 && committedAfter == conclusions;
        }

        private void recover(Status status) {
            if (status == Status.OK) {
                job.recover(this::next);
            } else {
                close(RESTART_MS);
            }
        }

        private void next() {
            idle = !job.hasWork(isConcluded());
            if ((zombie && conclusions > 0) || (producer.isExposed() && job.avoidsExposure())) {
                close(0);
            } else if (idle) {
                client.after(IDLE_MS, this::next);
            } else {
                run(conclusions > 0 || zombie ? Plan.COMMIT : drawPlan());
            }
        }

        private void run(Plan plan) {
            int begunAfter = conclusions;
            long pauseMs = begunAfter > 0 ? 0 : random.nextLong(2L * context.pauseMs());
            // Faults should mostly meet an open transaction, and the next one should often follow at once.
            long openMs = plan == Plan.STALL ? timeoutMs + pauseMs : random.nextInt(3) > 0 ? pauseMs : 0;
            if (plan == Plan.CRASH) {
                client.after(random.nextLong(openMs + 1) + random.nextInt(10), this::crash);
            } else if (plan == Plan.REPLACE) {
                zombie = true;
                startAfter(random.nextLong(openMs + 10));
            }
            long deliveryTimeoutMs = plan == Plan.EXPIRE ? random.nextInt(3) : DELIVERY_TIMEOUT_MS;
            Runnable later = () -> client.after(Math.max(0, pauseMs - openMs), this::next);
            producer.begin();
            job.write(producer, begunAfter > 0, deliveryTimeoutMs, status -> {
                if (status == Status.OK) {
                    client.after(openMs, () -> end(plan, begunAfter, later));
                } else {
                    failed(status, later);
                }
            });
        }

        private void end(Plan plan, int begunAfter, Runnable later) {
            if (plan == Plan.ABANDON && !zombie) {
                // Without the id nothing fences this instance, and a loop could double its output.
                abandonedIds += job.avoidsExposure() ? 0 : 1;
                close(RESTART_MS);
            } else if (plan == Plan.ABORT) {
                failed(Status.ABORTABLE, later);
            } else {
                producer.commit(status -> {
                    if (status == Status.OK) {
                        committedAfter = Math.max(committedAfter, begunAfter);
                        later.run();
                    } else {
                        failed(status, later);
                    }
                });
            }
        }

        private void failed(Status status, Runnable later) {
            if (status == Status.FATAL) {
                close(RESTART_MS);
                return;
            }
            producer.abort(aborted -> {
                if (aborted == Status.OK) {
                    // The last transactions have no pause, so retries would write more than readers can catch up with.
                    job.recover(conclusions > 0 ? () -> client.after(RETRY_BACKOFF_MS, later) : later);
                } else {
                    close(RESTART_MS);
                }
            });
        }

        private void crash() {
            client.world().note(client.name() + " crashes");
            close(random.nextLong(2L * context.pauseMs()));
        }

        private void close(long restartAfterMs) {
            if (running.remove(this)) {
                job.close();
                producer.close();
                if (!zombie) {
                    startAfter(restartAfterMs);
                }
            }
        }
    }
}
