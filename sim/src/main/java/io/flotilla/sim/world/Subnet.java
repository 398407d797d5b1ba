package io.flotilla.sim.world;

import org.jspecify.annotations.NullMarked;

/** Where a cluster's brokers are. Only a simulation of mirroring has a standby. */
@NullMarked
public enum Subnet {
    PRIMARY("10.0.0.", ""),
    STANDBY("10.0.2.", "standby ");

    private final String hostPrefix;
    private final String namePrefix;

    Subnet(String hostPrefix, String namePrefix) {
        this.hostPrefix = hostPrefix;
        this.namePrefix = namePrefix;
    }

    public String host(int broker) {
        return hostPrefix + broker;
    }

    /** Returns what the trace calls a broker. */
    public String brokerName(int broker) {
        return namePrefix + "broker " + broker;
    }
}
