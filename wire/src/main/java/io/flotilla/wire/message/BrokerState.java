package io.flotilla.wire.message;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** What an operator has decided about a broker. The codes appear in requests and in the cluster metadata. */
public enum BrokerState {
    /** Holds replicas and leads partitions. */
    ACTIVE(0),
    /** Keeps its replicas, but leads only partitions that no other broker can lead. */
    MAINTENANCE(1),
    /** Gives up its replicas and its metadata vote, and is then unregistered. */
    DECOMMISSIONING(2);

    private final byte code;

    BrokerState(int code) {
        this.code = (byte) code;
    }

    /** The state with this code, if there is one. */
    public static Optional<BrokerState> of(byte code) {
        return Arrays.stream(values()).filter(state -> state.code == code).findFirst();
    }

    public byte code() {
        return code;
    }

    /** The name in messages, such as {@code maintenance}. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
