package io.flotilla.itests.differential.client;

import java.util.List;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData;

/**
 * Sets a quota that binds nobody, waits until the broker shows it, and does the same for its removal. Kafka shows a new metadata image
 * before its components have applied it, but applies one image at a time: once the second change shows, all before the first is applied.
 */
final class MetadataBarrier {
    private MetadataBarrier() {}

    static void pass(Client client) {
        change(client, false);
        change(client, true);
    }

    private static void change(Client client, boolean remove) {
        String name = client.name("barrier");
        var entry = new AlterClientQuotasRequestData.EntryData()
                .setEntity(List.of(new AlterClientQuotasRequestData.EntityData()
                        .setEntityType("client-id")
                        .setEntityName(name)))
                .setOps(List.of(new AlterClientQuotasRequestData.OpData()
                        .setKey("producer_byte_rate")
                        .setValue(1e9)
                        .setRemove(remove)));
        client.quietly(
                new AlterClientQuotasRequestData().setEntries(List.of(entry)), AlterClientQuotasResponseData.class);
        var describe = new DescribeClientQuotasRequestData()
                .setComponents(List.of(new DescribeClientQuotasRequestData.ComponentData()
                        .setEntityType("client-id")
                        .setMatch(name)));
        client.await(
                "the metadata is applied",
                () -> client.quietly(describe, DescribeClientQuotasResponseData.class)
                                .entries()
                                .isEmpty()
                        == remove);
    }
}
