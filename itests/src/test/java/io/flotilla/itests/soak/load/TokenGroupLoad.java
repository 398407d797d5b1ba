package io.flotilla.itests.soak.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.itests.harness.Clients;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.TopicAuthorizationException;

/** A user has only the rights of the group in its token. It must always be able to write to that group's topic, and never to another's. */
public final class TokenGroupLoad implements Load {
    private static final String OWN_TOPIC = "sales";
    private static final String OTHER_TOPIC = "payroll";

    private final Login admin;
    private final KafkaProducer<String, String> allowed;
    private final KafkaProducer<String, String> refused;
    private final AtomicLong records = new AtomicLong();
    private final Repeater writer;

    public TokenGroupLoad(Journal journal, Login admin, TokenIssuer issuer) throws IOException {
        this.admin = admin;
        admin.retry("acl create --principal Group:sales --operation write --topic " + OWN_TOPIC);
        admin.retry("acl create --principal Group:payroll --operation write --topic " + OTHER_TOPIC);
        // The user may see the other topic, so that its records get as far as the leader.
        admin.retry("acl create --principal Group:sales --operation describe --topic " + OTHER_TOPIC);
        admin.retry("topic create " + OWN_TOPIC + " -p 1");
        admin.retry("topic create " + OTHER_TOPIC + " -p 1");
        Clients member = new Clients(admin.bootstrap(), admin.settings(issuer.login("ann", "sales")));
        allowed = member.producer(Map.of());
        refused = member.producer(Map.of("enable.idempotence", false));
        writer = new Repeater(journal, "groups in ACLs", Duration.ofSeconds(2), this::write);
    }

    private void write() throws Exception {
        assertThatThrownBy(() -> send(refused, OTHER_TOPIC)).hasCauseInstanceOf(TopicAuthorizationException.class);
        assertThat(send(allowed, OWN_TOPIC)).isEqualTo(records.getAndIncrement());
    }

    /** Returns the offset. */
    private static long send(KafkaProducer<String, String> producer, String topic) throws Exception {
        return producer.send(new ProducerRecord<>(topic, "from ann")).get().offset();
    }

    @Override
    public long progress() {
        return records.get();
    }

    @Override
    public String finish() throws InterruptedException {
        writer.stop();
        allowed.close();
        refused.close();
        assertThat(admin.clients().consumeAll(OTHER_TOPIC)).isEmpty();
        return records + " records allowed, and as many refused";
    }
}
