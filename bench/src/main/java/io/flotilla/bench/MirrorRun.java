package io.flotilla.bench;

import io.flotilla.bench.cluster.BenchCluster;
import io.flotilla.bench.cluster.SystemUnderTest;
import io.flotilla.bench.load.Mirroring;
import io.flotilla.bench.load.Mirroring.Copier;
import io.flotilla.bench.report.DocPage;
import io.flotilla.bench.report.Rows;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Copies one Kafka cluster twice, each time to a new cluster, and tells how the copiers compare. */
@NullMarked
final class MirrorRun {
    private final Session session;
    private final CommonOptions options;
    private final SystemUnderTest target;

    MirrorRun(Session session, CommonOptions options, SystemUnderTest target) {
        this.session = session;
        this.options = options;
        this.target = target;
    }

    void run(PrintWriter out) throws IOException {
        Map<String, Double> link;
        Map<String, Double> mirrorMaker;
        session.progress("starting and filling three brokers of kafka");
        try (BenchCluster source = session.start(SystemUnderTest.KAFKA)) {
            Mirroring workload = new Mirroring(session.target(source), options.heap());
            workload.fill();
            link = measure(workload, Copier.LINK);
            mirrorMaker = measure(workload, Copier.MIRROR_MAKER);
        }
        Rows table = new Rows(
                List.of("figure", "link", "MirrorMaker 2", "link / MirrorMaker 2"),
                Mirroring.FIGURES.stream()
                        .map(key -> row(key, link, mirrorMaker))
                        .toList());
        out.println(table.text());
        out.flush();
        Optional<Path> docs = options.docs(session.installation().home());
        if (docs.isPresent()) {
            DocPage.put(
                    docs.get(),
                    "mirror",
                    "Measured on " + session.machine().text() + ".\n\n```\nbin/flotilla bench mirror " + options.text()
                            + "\n```\n\n" + table.markdown());
            session.progress("the table is in %s", docs.get());
        }
    }

    private Map<String, Double> measure(Mirroring workload, Copier copier) throws IOException {
        session.progress("copying with %s to three new brokers of %s", copier.label(), target.option());
        try (BenchCluster cluster = session.startBeside(target, workload.targetProperties())) {
            return workload.measure(copier, cluster);
        }
    }

    private static List<String> row(String key, Map<String, Double> link, Map<String, Double> mirrorMaker) {
        double ours = Objects.requireNonNull(link.get(key));
        double theirs = Objects.requireNonNull(mirrorMaker.get(key));
        return List.of(
                key,
                String.format(Locale.ROOT, "%.1f", ours),
                String.format(Locale.ROOT, "%.1f", theirs),
                String.format(Locale.ROOT, "%.2f", ours / theirs));
    }
}
