package io.flotilla.fuzz;

import io.flotilla.broker.group.classic.SubscriptionCheck;
import io.flotilla.client.mirror.back.OffsetMetadataCheck;
import io.flotilla.raft.host.RaftPayloadCheck;
import java.util.List;

/** The parsers of what a message carries as opaque bytes or text accept any input. Each check lives in its parser's package. */
public final class PayloadFuzzer {
    private PayloadFuzzer() {}

    public static List<byte[]> seeds() {
        return List.of(RaftPayloadCheck.seed(), SubscriptionCheck.seed(), OffsetMetadataCheck.seed());
    }

    public static void fuzzerTestOneInput(byte[] input) {
        RaftPayloadCheck.check(input);
        SubscriptionCheck.check(input);
        OffsetMetadataCheck.check(input);
    }
}
