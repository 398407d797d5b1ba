package io.flotilla.itests.differential.groups;

import static io.flotilla.itests.differential.client.StepKind.reading;
import static io.flotilla.itests.differential.client.StepKind.writing;

import io.flotilla.itests.differential.client.Client;
import io.flotilla.itests.differential.client.Dice;
import io.flotilla.itests.differential.client.Family;
import io.flotilla.itests.differential.client.StepKind;
import io.flotilla.itests.differential.groups.Group.Kind;
import io.flotilla.itests.differential.groups.Producer.Claim;
import io.flotilla.itests.differential.steps.Topics;
import java.util.List;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopicCollection;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** Transactions in both protocols. A step that ends one waits for its markers, so no request meets a prepared state. */
public final class TransactionSteps implements Family {
    @Override
    public String name() {
        return "transactions";
    }

    @Override
    public List<StepKind> kinds() {
        return List.of(
                writing("init producer", 3, TransactionSteps::init),
                writing("add partitions", 4, TransactionSteps::addPartitions),
                writing("add offsets", 2, TransactionSteps::addOffsets),
                writing("end transaction", 7, TransactionSteps::end),
                writing("produce in transaction", 10, TransactionalWrites::produce),
                writing("commit offsets in transaction", 5, TransactionalWrites::commitOffsets),
                writing("write markers", 1, TransactionalWrites::writeMarkers),
                reading("read committed", 4, TransactionalWrites::readCommitted),
                reading("describe producers", 3, TransactionalWrites::describeProducers),
                reading("fetch pending offsets", 3, client -> OffsetSteps.fetch(client, Kind.CLASSIC)),
                reading("describe transactions", 3, TransactionSteps::describe),
                reading("list transactions", 2, TransactionSteps::list));
    }

    @Override
    public void cleanUp(Client client) {
        Producer.all(client).forEach(producer -> client.quietly(producer.initRequest(), ApiMessage.class));
        Groups.of(client).removeAll();
    }

    private static void init(Client client) {
        Dice dice = client.dice();
        Producer producer = Producer.any(client);
        var request = producer.initRequest();
        if (dice.chance(50) && client.version(ApiKeys.INIT_PRODUCER_ID) >= 3) {
            request.setProducerId(producer.id).setProducerEpoch(producer.epoch);
        }
        if (producer.transactionState(client).equals("Ongoing")) {
            fence(client, producer, request);
            return;
        }
        switch (dice.between(0, 14)) {
            case 0 -> request.setTransactionTimeoutMs(dice.oneOf(0, -1, 900_001));
            case 1 -> request.setTransactionalId("");
            case 2 -> request.setTransactionalId(null);
            case 3 -> request.setProducerId(-1);
            case 4 ->
                request.setProducerEpoch((short) (request.producerId() < 0 ? -1 : producer.epoch + dice.oneOf(1, -2)));
            case 5 -> request.setProducerId(request.producerId() < 0 ? -1 : Producer.UNKNOWN_ID);
            default -> {}
        }
        client.anyUser();
        // The second request is a retry.
        for (int times = dice.oneOf(1, 1, 2); times > 0; times--) {
            var answer = client.send(request, InitProducerIdResponseData.class);
            if (request.transactionalId() != null) {
                producer.learn(client, answer);
            }
        }
    }

    private static void fence(Client client, Producer producer, InitProducerIdRequestData request) {
        if (client.dice().chance(10)) {
            client.condition(true, "a transaction is open");
            if (producer.learn(client, client.send(request, InitProducerIdResponseData.class))) {
                return;
            }
        }
        producer.initQuietly(client, request);
        client.send(new DescribeTransactionsRequestData().setTransactionalIds(List.of(producer.transactionalId)));
    }

    private static void addPartitions(Client client) {
        Dice dice = client.dice();
        Topics topics = Topics.of(client);
        var asked = new AddPartitionsToTxnTopicCollection();
        for (String topic : dice.some(() -> TransactionalWrites.usualTopic(client)).stream()
                .distinct()
                .toList()) {
            asked.add(new AddPartitionsToTxnTopic()
                    .setName(topic)
                    .setPartitions(dice.times(dice.between(1, 2), topics::partition).stream()
                            .distinct()
                            .toList()));
        }
        int version = client.version(ApiKeys.ADD_PARTITIONS_TO_TXN);
        if (dice.chance(3) && version < 4) {
            asked.add(
                    new AddPartitionsToTxnTopic().setName("__consumer_offsets").setPartitions(List.of(0)));
        }
        client.anyUser().send(addRequest(Producer.usual(client).claim(client), asked, version, dice.chance(40)));
    }

    static AddPartitionsToTxnRequestData addRequest(
            Claim claim, AddPartitionsToTxnTopicCollection topics, int version, boolean verifyOnly) {
        var request = new AddPartitionsToTxnRequestData();
        if (version < 4) {
            return request.setV3AndBelowTransactionalId(claim.transactionalId())
                    .setV3AndBelowProducerId(claim.id())
                    .setV3AndBelowProducerEpoch(claim.epoch())
                    .setV3AndBelowTopics(topics);
        }
        request.transactions()
                .add(new AddPartitionsToTxnTransaction()
                        .setTransactionalId(claim.transactionalId())
                        .setProducerId(claim.id())
                        .setProducerEpoch(claim.epoch())
                        .setVerifyOnly(verifyOnly)
                        .setTopics(topics));
        return request;
    }

    private static void addOffsets(Client client) {
        client.anyUser()
                .send(addOffsetsRequest(
                        Producer.usual(client).claim(client), Groups.of(client).any(Kind.CLASSIC)));
    }

    static AddOffsetsToTxnRequestData addOffsetsRequest(Claim claim, Group group) {
        return new AddOffsetsToTxnRequestData()
                .setTransactionalId(claim.transactionalId())
                .setProducerId(claim.id())
                .setProducerEpoch(claim.epoch())
                .setGroupId(group.id);
    }

    private static void end(Client client) {
        Producer producer = Producer.usual(client);
        Claim claim = producer.claim(client);
        int version = producer.version(client, ApiKeys.END_TXN, 5);
        var request = new EndTxnRequestData()
                .setTransactionalId(claim.transactionalId())
                .setProducerId(claim.id())
                .setProducerEpoch(claim.epoch())
                .setCommitted(client.dice().chance(60));
        client.condition(
                claim.epoch() == producer.epoch - 1 && !producer.endRaisedEpoch,
                "the previous epoch, which no EndTxn ended");
        client.condition(version >= 5, "version 5");
        client.anyUser();
        // The second request is a retry, or changes its mind.
        for (int times = client.dice().oneOf(1, 1, 2); times > 0; times--) {
            var answer = client.send(request, version, EndTxnResponseData.class);
            if (answer.errorCode() == 0) {
                producer.endRaisedEpoch = version >= 5;
                producer.epoch = version >= 5 ? answer.producerEpoch() : producer.epoch;
                producer.awaitMarkers(client);
            }
            request = request.duplicate().setCommitted(client.dice().chance(60));
        }
    }

    private static void describe(Client client) {
        Dice dice = client.dice();
        client.anyUser()
                .send(new DescribeTransactionsRequestData()
                        .setTransactionalIds(dice.some(() -> dice.mostly(Producer.any(client).transactionalId, ""))));
    }

    private static void list(Client client) {
        Dice dice = client.dice();
        int version = client.version(ApiKeys.LIST_TRANSACTIONS);
        var request = new ListTransactionsRequestData();
        if (dice.chance(40)) {
            request.setStateFilters(dice.some(() -> dice.oneOf(
                    "Ongoing",
                    "Empty",
                    "CompleteCommit",
                    "CompleteAbort",
                    "Dead",
                    "PrepareEpochFence",
                    "ongoing",
                    "")));
        }
        if (dice.chance(30)) {
            request.setProducerIdFilters(dice.some(() -> Producer.any(client).id));
        }
        if (dice.chance(30) && version >= 1) {
            request.setDurationFilter(dice.oneOf(-5L, 86_400_000L, Long.MAX_VALUE));
        }
        if (dice.chance(50) && version >= 2) {
            request.setTransactionalIdPattern(
                    dice.oneOf("", ".*first", "first", client.name("(first|second)"), "(", "(?=a)"));
        }
        client.anyUser().send(request);
    }
}
