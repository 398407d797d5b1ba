package io.flotilla.itests.chaos;

import io.flotilla.itests.harness.ProcessCluster;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** All faults there are, by the names that the command line knows them by. */
public enum FaultKind {
    KILL,
    KILL_ALL,
    PAUSE,
    PAUSE_AND_KILL,
    ISOLATE,
    CUT_OFF,
    MUTE,
    PART,
    FILL,
    WIPE,
    ROLL_BACK,
    FLIP,
    FLIP_WHILE_DOWN;

    /** Draws the victims among at least two brokers. */
    Fault draw(Stage stage, List<Integer> brokers) {
        List<Integer> victims = stage.shuffled(brokers);
        return at(stage, victims.get(0), victims.get(1));
    }

    /** @param other the second victim of a fault that has two */
    public Fault at(Stage stage, int broker, int other) {
        ProcessCluster cluster = stage.cluster();
        Switch network = stage.network();
        int brokers = cluster.brokers();
        return switch (this) {
            case KILL -> new ProcessFaults.Kill(cluster, broker);
            case KILL_ALL -> new ProcessFaults.KillAll(cluster, cluster.running());
            case PAUSE -> new ProcessFaults.Pause(cluster, broker);
            case PAUSE_AND_KILL -> new ProcessFaults.PauseAndKill(cluster, broker, other);
            case ISOLATE -> new NetworkFaults.Isolate(network, brokers, broker);
            case CUT_OFF -> new NetworkFaults.CutOff(network, brokers, broker);
            case MUTE -> new NetworkFaults.Mute(network, brokers, broker);
            case PART -> new NetworkFaults.Part(network, broker, other);
            case FILL -> new DiskFaults.Fill(cluster, broker);
            case WIPE -> new DiskFaults.Wipe(cluster, broker);
            case ROLL_BACK -> new VolumeRollback(cluster, broker);
            case FLIP -> new DiskFaults.Flip(stage, broker, false);
            case FLIP_WHILE_DOWN -> new DiskFaults.Flip(stage, broker, true);
        };
    }

    /** Whether a victim's process ends. */
    public boolean restarts() {
        return Set.of(KILL, KILL_ALL, PAUSE_AND_KILL, WIPE, ROLL_BACK, FLIP_WHILE_DOWN)
                .contains(this);
    }

    /** Whether a replica has less afterwards than it had promised to keep. */
    public boolean losesData() {
        return this == WIPE || this == ROLL_BACK || flipsBit();
    }

    /** Whether the victim must hold records. */
    public boolean flipsBit() {
        return this == FLIP || this == FLIP_WHILE_DOWN;
    }

    String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    static FaultKind of(String word) {
        return Arrays.stream(values())
                .filter(kind -> kind.word().equals(word))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no fault is called " + word));
    }
}
