package io.flotilla.itests.differential.steps;

import static io.flotilla.itests.differential.client.StepKind.reading;
import static io.flotilla.itests.differential.client.StepKind.writing;

import io.flotilla.itests.differential.client.Client;
import io.flotilla.itests.differential.client.Dice;
import io.flotilla.itests.differential.client.Family;
import io.flotilla.itests.differential.client.StepKind;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** Writes records: plainly, as an idempotent producer, and in faulty batches. */
public final class ProduceSteps implements Family {
    static final StepKind PRODUCE = writing("produce", 8, ProduceSteps::produce);

    /** An idempotent producer. */
    private static final class Producer {
        long id = -1;
        int epoch;
        /** The first sequence and the size of each batch that a partition accepted in this epoch. */
        final Map<String, List<Sent>> sent = new HashMap<>();
    }

    private record Sent(int sequence, int count) {}

    @Override
    public String name() {
        return "produce";
    }

    @Override
    public List<StepKind> kinds() {
        return List.of(
                PRODUCE,
                writing("produce faulty", 6, ProduceSteps::produceFaulty),
                writing("produce idempotent", 10, ProduceSteps::produceIdempotent),
                reading("describe producers", 2, ProduceSteps::describeProducers),
                FetchSteps.FETCH,
                ConfigSteps.CHANGE_TOPIC,
                AclSteps.GRANT);
    }

    private static ProduceRequestData request(int acks) {
        return new ProduceRequestData().setAcks((short) acks).setTimeoutMs(TopicSteps.TIMEOUT_MS);
    }

    private static void add(
            Client client, ProduceRequestData request, String topic, int partition, MemoryRecords records) {
        var entry = new ProduceRequestData.TopicProduceData()
                .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData()
                        .setIndex(partition)
                        .setRecords(records)));
        request.topicData()
                .add(
                        client.version(ApiKeys.PRODUCE) >= 13
                                ? entry.setTopicId(Topics.of(client).id(topic))
                                : entry.setName(topic));
    }

    private static void produce(Client client) {
        Dice dice = client.dice();
        Topics topics = Topics.of(client);
        var request = request(dice.mostly(dice.oneOf(-1, 1), 0, 0, 2, -2));
        Set<String> named = new TreeSet<>();
        for (String topic : dice.some(() -> dice.chance(2) ? "__consumer_offsets" : topics.usual())) {
            int partition = topics.partition();
            // Kafka keeps one of a partition's batches and answers once, which no client could use.
            if (named.add((client.version(ApiKeys.PRODUCE) >= 13 ? topics.id(topic) : topic) + "-" + partition)) {
                add(
                        client,
                        request,
                        topic,
                        partition,
                        MemoryRecords.readableRecords(Batch.valid(dice, dice.between(1, 3), -1, -1, -1)));
            }
        }
        client.condition(Math.abs(request.acks()) > 1, "invalid acks");
        client.anyUser();
        if (request.acks() == 0) {
            client.sendOneWay(request);
            client.settle();
        } else {
            client.send(request);
        }
    }

    private static void produceFaulty(Client client) {
        Dice dice = client.dice();
        Topics topics = Topics.of(client);
        var request = request(-1);
        add(client, request, topics.ensure(client.name("plain")), 0, Batch.faulty(client, Batch.ordinary(dice)));
        client.send(request);
    }

    private static void produceIdempotent(Client client) {
        Dice dice = client.dice();
        Topics topics = Topics.of(client);
        Producer producer = client.state(Producer.class, Producer::new);
        client.await("a producer id", () -> {
            if (producer.id < 0) {
                producer.id = client.quietly(
                                new InitProducerIdRequestData().setTransactionalId(null),
                                InitProducerIdResponseData.class)
                        .producerId();
            }
            return producer.id >= 0;
        });
        client.role(producer.id, "idempotent producer");
        String topic = topics.ensure(topics.any());
        producer.epoch += dice.chance(5) ? 1 : 0;
        int epoch = dice.chance(95) ? producer.epoch : Math.max(0, producer.epoch - 1);
        List<Sent> sent = producer.sent.computeIfAbsent(topics.id(topic) + " " + epoch, key -> new ArrayList<>());
        int next = sent.isEmpty()
                ? 0
                : sent.get(sent.size() - 1).sequence()
                        + sent.get(sent.size() - 1).count();
        Sent batch = new Sent(dice.mostly(next, next + 1, Math.max(0, next - 1), 0), dice.between(1, 3));
        if (dice.chance(20) && !sent.isEmpty()) {
            batch = dice.among(sent);
        }
        ByteBuffer records = Batch.valid(dice, batch.count(), producer.id, epoch, batch.sequence());
        var request = request(-1);
        add(client, request, topic, 0, MemoryRecords.readableRecords(records));
        client.condition(batch.sequence() > 0 && sent.isEmpty(), "a first sequence above 0");
        client.condition(sent.contains(batch), "a repeated batch");
        client.condition(batch.sequence() + batch.count() <= next, "sequences that were all written");
        var response = client.anyUser().send(request, ProduceResponseData.class);
        if (response.responses().iterator().next().partitionResponses().get(0).errorCode() == 0
                && !sent.contains(batch)) {
            sent.add(batch);
        }
    }

    private static void describeProducers(Client client) {
        Dice dice = client.dice();
        Topics topics = Topics.of(client);
        var request = new DescribeProducersRequestData();
        request.topics()
                .addAll(dice.some(() -> new DescribeProducersRequestData.TopicRequest()
                        .setName(topics.usual())
                        .setPartitionIndexes(dice.some(topics::partition))));
        client.anyUser().send(request);
    }
}
