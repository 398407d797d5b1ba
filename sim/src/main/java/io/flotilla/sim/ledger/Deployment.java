package io.flotilla.sim.ledger;

import io.flotilla.sim.workloads.Workload;
import io.flotilla.sim.world.SimClient;
import io.flotilla.sim.world.SimNetwork;
import io.flotilla.sim.world.Subnet;
import java.util.ArrayList;
import java.util.List;

/** Clients of one cluster that start and stop together. */
public final class Deployment {
    private final SimNetwork network;
    private final Subnet subnet;
    private final String name;
    private final List<SimClient> clients = new ArrayList<>();
    private final List<Workload> workloads = new ArrayList<>();
    private boolean stopped;

    public Deployment(SimNetwork network, Subnet subnet, String name) {
        this.network = network;
        this.subnet = subnet;
        this.name = name;
    }

    public SimClient newClient(String role) {
        SimClient client = new SimClient(name + "." + role, "10.0.4.1", subnet, network.world(), network);
        clients.add(client);
        if (stopped) {
            client.close(); // An application was about to restart.
        }
        return client;
    }

    List<SimClient> clients() {
        return clients;
    }

    public void run(Workload workload) {
        workloads.add(workload);
        workload.start();
    }

    public List<Workload> workloads() {
        return workloads;
    }

    /** Kills the clients, in the middle of whatever they do. */
    public void stop() {
        stopped = true;
        clients.forEach(SimClient::close);
        clients.clear();
        workloads.clear();
    }
}
