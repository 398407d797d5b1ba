package io.flotilla.itests.differential.client;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;

/** Spells out fetched batches, whose bytes hold producer ids and times. A batch that is cut off is left out, as clients do. */
final class Batches {
    private Batches() {}

    static ArrayNode toJson(byte[] bytes) {
        ArrayNode batches = JsonNodeFactory.instance.arrayNode();
        for (RecordBatch batch :
                MemoryRecords.readableRecords(ByteBuffer.wrap(bytes)).batches()) {
            ObjectNode json = batches.addObject()
                    .put("baseOffset", batch.baseOffset())
                    .put("lastOffset", batch.lastOffset())
                    .put("partitionLeaderEpoch", batch.partitionLeaderEpoch())
                    .put("valid", batch.isValid())
                    .put("compression", batch.compressionType().name)
                    .put("timestampType", batch.timestampType().name)
                    .put("maxTimestamp", batch.maxTimestamp())
                    .put("producerId", batch.producerId())
                    .put("producerEpoch", batch.producerEpoch())
                    .put("baseSequence", batch.baseSequence())
                    .put("transactional", batch.isTransactional())
                    .put("control", batch.isControlBatch());
            ArrayNode records = json.putArray("entries");
            try {
                batch.forEach(record -> records.addObject()
                        .put("offset", record.offset())
                        .put("timestamp", record.timestamp())
                        .put("key", hex(record.key()))
                        // A marker's value is the coordinator's epoch, a leader epoch.
                        .put("value", batch.isControlBatch() ? "<marker>" : hex(record.value()))
                        .put("headers", record.headers().length));
            } catch (RuntimeException e) {
                json.put("unreadable", true);
            }
        }
        return batches;
    }

    private static String hex(ByteBuffer bytes) {
        if (bytes == null) {
            return null;
        }
        return bytes.remaining() > 32
                ? bytes.remaining() + " bytes with hash " + bytes.hashCode()
                : HexFormat.of().formatHex(Utils.toArray(bytes));
    }
}
