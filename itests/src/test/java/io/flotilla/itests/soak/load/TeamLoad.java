package io.flotilla.itests.soak.load;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Command;
import io.flotilla.wire.record.DeadLetterHeaders;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * A team has used up its rule's total of partitions, and rejects every job into a dead-letter topic under its own prefix. Each job must get
 * a letter, and no metadata leader may grant the team another topic.
 */
public final class TeamLoad implements Load {
    private static final String RULES = "[{\"match\":\"app-team-.*\",\"total-partitions\":2}]";
    private static final String JOBS = "app-team-jobs";
    private static final String LETTERS = "app-team-letters";
    private static final String GROUP = "app-team-workers";
    private static final String CREATE_ANOTHER = "topic create app-team-extra -p 1";

    private final Login app;
    private final Feed feed;
    private final KafkaShareConsumer<String, String> worker;
    private final KafkaConsumer<String, String> reader;
    private final List<Repeater> repeaters;

    /** The offsets of the jobs that have a letter. A fault can give a job several. */
    private final Set<String> dead = ConcurrentHashMap.newKeySet();

    public TeamLoad(Journal journal, Login admin, Login app) {
        this.app = app;
        admin.retry("cluster config set topic.rules=" + RULES);
        app.retry("topic create " + LETTERS + " -p 1 -c errors.deadletterqueue.group.enable=true");
        // The settings come first, so every broker that knows the jobs has them.
        app.retry("group alter " + GROUP + " -c share.auto.offset.reset=earliest"
                + " -c errors.deadletterqueue.topic.name=" + LETTERS);
        app.retry("topic create " + JOBS + " -p 1");
        feed = new Feed(journal, app, "team", 1, job -> new ProducerRecord<>(JOBS, Long.toString(job)));
        worker = new KafkaShareConsumer<>(
                app.settings(Map.of("group.id", GROUP, "share.acknowledgement.mode", "explicit")),
                new StringDeserializer(),
                new StringDeserializer());
        worker.subscribe(List.of(JOBS));
        reader = app.clients().consumer(Map.of());
        reader.assign(List.of(new TopicPartition(LETTERS, 0)));
        repeaters = List.of(
                new Repeater(journal, "rejections", Login.POLL, this::reject),
                new Repeater(journal, "dead letters", Login.POLL, this::readLetters),
                new Repeater(journal, "total", Duration.ofSeconds(30), this::exceedTotal));
    }

    private void reject() {
        worker.poll(Login.POLL).forEach(job -> worker.acknowledge(job, AcknowledgeType.REJECT));
        worker.commitSync();
    }

    private void readLetters() {
        for (ConsumerRecord<String, String> letter : reader.poll(Login.POLL)) {
            byte[] offset =
                    letter.headers().lastHeader(DeadLetterHeaders.OFFSET).value();
            dead.add(new String(offset, ISO_8859_1));
        }
    }

    /** A fault may fail the command too, so only {@link #finish} checks the reason. */
    private void exceedTotal() {
        Command.Result result = app.cli().run(CREATE_ANOTHER);
        assertThat(result.exit()).as("%s", result).isNotZero();
    }

    @Override
    public long progress() {
        return dead.size();
    }

    @Override
    public String finish() throws InterruptedException {
        long jobs = feed.stop();
        Await.until(PATIENCE, () -> "letters for " + dead.size() + " of " + jobs, () -> dead.size() == jobs);
        for (Repeater repeater : repeaters) {
            repeater.stop();
        }
        worker.close();
        reader.close();
        app.retryUntil(CREATE_ANOTHER, result -> result.errors().contains("total-partitions is 2"));
        return jobs + " jobs with a dead letter";
    }
}
