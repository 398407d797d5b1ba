package io.flotilla.client.records;

import io.flotilla.wire.message.InitProducerIdResponse;
import org.jspecify.annotations.NullMarked;

/** A producer id and its epoch. */
@NullMarked
public record ProducerIdentity(long id, short epoch) {
    public static final ProducerIdentity NONE = new ProducerIdentity(-1, (short) -1);

    public static ProducerIdentity of(InitProducerIdResponse response) {
        return new ProducerIdentity(response.producerId(), response.producerEpoch());
    }
}
