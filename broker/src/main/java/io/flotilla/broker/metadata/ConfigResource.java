package io.flotilla.broker.metadata;

/**
 * What a configuration belongs to.
 *
 * @param type Kafka's number for the kind of resource
 * @param name a topic's name; a group's id; a subscription's name; a broker's id, or empty for all brokers
 */
public record ConfigResource(byte type, String name) {
    public static final byte TOPIC = 2;
    public static final byte BROKER = 4;
    public static final byte BROKER_LOGGER = 8;
    public static final byte CLIENT_METRICS = 16;
    public static final byte GROUP = 32;

    /** Whether this is the configuration all brokers share. */
    public boolean isAllBrokers() {
        return type == BROKER && name.isEmpty();
    }

    /** The broker's id, or -1 when the name is not one. */
    public int brokerId() {
        try {
            return Math.max(-1, Integer.parseInt(name));
        } catch (NumberFormatException e) {
            return -1;
        }
    }

    /** Why a request cannot configure a resource of this type. */
    public String refusal() {
        if (type == BROKER_LOGGER) {
            return "Change broker loggers with an IncrementalAlterConfigs request that names no other type of resource";
        }
        return "Only topics, groups, brokers, broker loggers and client metrics can be configured, not resources of type "
                + type;
    }
}
