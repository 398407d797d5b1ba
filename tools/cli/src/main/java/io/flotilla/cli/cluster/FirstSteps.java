package io.flotilla.cli.cluster;

import io.flotilla.cli.local.LocalBroker;
import io.flotilla.cli.local.LocalCluster;
import io.flotilla.cli.local.LocalRacks;
import io.flotilla.wire.text.ShellWords;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The shell commands that {@code cluster start} suggests. */
@NullMarked
final class FirstSteps {
    private FirstSteps() {}

    /**
     * Returns one command for each line.
     *
     * @param isPreselected whether a profile or a variable chooses a cluster; only {@code --dir} overrides all that they set
     * @param stopOption what {@code cluster stop} needs to find the folder
     */
    static List<String> of(LocalCluster cluster, boolean isPreselected, String stopOption) {
        LocalBroker first = cluster.brokers().get(0);
        List<String> lines = new ArrayList<>();
        String option = "";
        if (isPreselected) {
            option = dirOption(cluster);
        } else if (cluster.isSecure()) {
            lines.add("export FLOTILLA_COMMAND_CONFIG="
                    + ShellWords.quoted(cluster.adminFile().toString()));
        } else if (first.address().port() != ClusterStartCommand.DEFAULT_PORT) {
            option = " --bootstrap " + first.address();
        }
        lines.add("bin/flotilla topic create hello --partitions 3" + option);
        lines.add("echo 'hello, world' | bin/flotilla produce hello" + option);
        lines.add("bin/flotilla consume hello --from-beginning --max-messages 1" + option);
        if (first.rack().filter(LocalRacks.NAMES::contains).isPresent()) {
            lines.add("bin/flotilla consume hello --from-beginning --max-messages 1 --rack "
                    + first.rack().orElseThrow() + option);
            lines.add("bin/flotilla topic explain hello" + option);
        }
        if (cluster.isSecure()) {
            lines.add("bin/flotilla user create alice --out alice.properties" + option);
            lines.add("bin/flotilla acl create --user alice --producer --topic hello" + option);
            lines.add("echo 'from alice' | bin/flotilla produce hello --command-config alice.properties");
        }
        lines.add("bin/flotilla cluster stop" + stopOption);
        return lines;
    }

    /** The option that names a local cluster from any directory, with a leading blank. */
    static String dirOption(LocalCluster cluster) {
        return " --dir " + ShellWords.word(cluster.dir().toString());
    }
}
