package io.flotilla.itests.soak;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Site;
import io.flotilla.itests.soak.load.BackoffLoad;
import io.flotilla.itests.soak.load.BackupLoad;
import io.flotilla.itests.soak.load.ClusterTestLoad;
import io.flotilla.itests.soak.load.CompactedLoad;
import io.flotilla.itests.soak.load.ConsoleLoad;
import io.flotilla.itests.soak.load.GroupLoad;
import io.flotilla.itests.soak.load.HistoryLoad;
import io.flotilla.itests.soak.load.IcebergLoad;
import io.flotilla.itests.soak.load.Journal;
import io.flotilla.itests.soak.load.KcatLoad;
import io.flotilla.itests.soak.load.Load;
import io.flotilla.itests.soak.load.Login;
import io.flotilla.itests.soak.load.MirrorLoad;
import io.flotilla.itests.soak.load.Orders;
import io.flotilla.itests.soak.load.PassingTopicsLoad;
import io.flotilla.itests.soak.load.PausedGroupLoad;
import io.flotilla.itests.soak.load.ShareLoad;
import io.flotilla.itests.soak.load.StreamsLoad;
import io.flotilla.itests.soak.load.TeamLoad;
import io.flotilla.itests.soak.load.ThrottledLoad;
import io.flotilla.itests.soak.load.TokenGroupLoad;
import io.flotilla.itests.soak.load.TransactionalLoad;
import io.flotilla.itests.soak.load.UnevenLoad;
import io.flotilla.itests.soak.load.ValidatedLoad;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;

/** All clients of a soak. */
final class Loads {
    /** The topics that the standby mirrors, and in which bits flip. They exist until the end. */
    static final String LASTING_TOPICS = "app-(orders|counts|payments|profiles|invoices|bulk)";

    private final Journal journal;
    private final Deployment deployment;

    /** By name, in the order in which they finish: a load comes after those that write what it reads. */
    private final Map<String, Load> loads = new LinkedHashMap<>();

    Loads(Journal journal, Deployment deployment) {
        this.journal = journal;
        this.deployment = deployment;
    }

    void startWithPreviousRelease() throws Exception {
        Login admin = deployment.admin();
        Login app = deployment.app();
        Path directory = deployment.directory();
        // Short, so that undo lists both grow and expire.
        admin.retry("cluster config set remote.storage.delete.delay.ms=120000");
        loads.put("cluster test", new ClusterTestLoad(app, directory));
        Orders orders = new Orders(journal, app);
        loads.put("idempotent producer", orders);
        loads.put("classic group", new GroupLoad(journal, app, orders, "classic"));
        loads.put("consumer group", new GroupLoad(journal, app, orders, "consumer"));
        loads.put("share group", new ShareLoad(journal, admin, app, orders));
        loads.put("streams group", new StreamsLoad(journal, app, orders, directory));
        loads.put("librdkafka group", new KcatLoad(journal, app, orders, directory));
        loads.put("history reader", new HistoryLoad(journal, admin, app));
        loads.put("transactions", new TransactionalLoad(journal, app));
        loads.put("compaction", new CompactedLoad(journal, app));
        loads.put("quota", new ThrottledLoad(journal, admin, app));
        loads.put("passing topics", new PassingTopicsLoad(journal, app));
        loads.put(
                "console",
                new ConsoleLoad(
                        journal,
                        admin,
                        deployment.sites().stream().map(Site::host).toList()));
        loads.put("validation", new ValidatedLoad(journal, admin, app));
        loads.put("mirror", new MirrorLoad(journal, deployment.standbyAdmin(), orders, LASTING_TOPICS));
        loads.put("backoff", new BackoffLoad(journal, admin, app));
        loads.put("groups in ACLs", new TokenGroupLoad(journal, admin, deployment.issuer()));
        loads.put("table", new IcebergLoad(journal, app, deployment.store().catalog()));
        loads.put("paused group", new PausedGroupLoad(journal, app));
        loads.put("backup", new BackupLoad(journal, admin));
    }

    /** Starts what needs the newest format version, or would harm the previous release. */
    void startNewFeatures() {
        loads.put("team", new TeamLoad(journal, deployment.admin(), deployment.app()));
        loads.put("uneven", new UnevenLoad(journal, deployment.app()));
        // The backup can catch up only after all others have finished.
        loads.put("backup", loads.remove("backup"));
    }

    /** Waits until every load has got further since now, and returns the name of the last. */
    String awaitProgress() {
        return awaitProgress(loads.keySet());
    }

    /** Waits only for the plain producers and groups. */
    void awaitBasicProgress() {
        awaitProgress(List.of("idempotent producer", "classic group", "consumer group", "transactions"));
    }

    private String awaitProgress(Collection<String> names) {
        Map<String, Long> stuck = new LinkedHashMap<>();
        names.forEach(name -> stuck.put(name, loads.get(name).progress()));
        AtomicReference<String> last = new AtomicReference<>();
        Await.until(Load.PATIENCE, () -> "progress of " + stuck.keySet(), () -> {
            last.set(String.join(", ", stuck.keySet()));
            stuck.entrySet().removeIf(before -> loads.get(before.getKey()).progress() > before.getValue());
            return stuck.isEmpty();
        });
        return last.get();
    }

    /** Stops and checks each load. */
    void finish() {
        loads.forEach((name, load) -> journal.attempt(name, () -> journal.say(name + ": " + load.finish())));
    }
}
