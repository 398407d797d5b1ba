package io.flotilla.itests.chaos;

import io.flotilla.itests.harness.ProcessCluster;
import java.util.List;

/** What can happen to processes. */
final class ProcessFaults {
    private ProcessFaults() {}

    /** One broker ends without a word. */
    record Kill(ProcessCluster cluster, int broker) implements Fault {
        @Override
        public String begin() throws InterruptedException {
            cluster.kill(broker);
            return "kill broker " + broker;
        }

        @Override
        public void end() throws Exception {
            cluster.startBroker(broker);
            cluster.awaitReady();
        }
    }

    /** All brokers end at once. */
    record KillAll(ProcessCluster cluster, List<Integer> brokers) implements Fault {
        @Override
        public String begin() throws InterruptedException {
            for (int id : brokers) {
                cluster.kill(id);
            }
            return "kill all brokers";
        }

        @Override
        public void end() throws Exception {
            for (int id : brokers) {
                cluster.startBroker(id);
            }
            cluster.awaitReady();
        }
    }

    /** A broker does nothing for a while, and then goes on as if no time had passed. */
    record Pause(ProcessCluster cluster, int broker) implements Fault {
        @Override
        public String begin() {
            cluster.pause(broker);
            return "halt broker " + broker;
        }

        @Override
        public void end() {
            cluster.resume(broker);
            cluster.awaitReady();
        }
    }

    /** One broker halts while another one is killed: the majority is gone, and what comes back first is not up to date. */
    record PauseAndKill(ProcessCluster cluster, int paused, int killed) implements Fault {
        @Override
        public String begin() throws InterruptedException {
            cluster.pause(paused);
            cluster.kill(killed);
            return "halt broker " + paused + " and kill broker " + killed;
        }

        @Override
        public void end() throws Exception {
            cluster.startBroker(killed);
            cluster.resume(paused);
            cluster.awaitReady();
        }
    }
}
