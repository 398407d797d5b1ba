package io.flotilla.bench.load;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.flotilla.bench.load.clients.FedBroker;
import io.flotilla.bench.load.clients.Jvms;
import io.flotilla.bench.load.clients.Stopwatch;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * A program that shows whether anything shared keeps a broker from using more cores. It feeds a broker with one event loop and a broker
 * with two in turns, without sockets or disks, and prints one line of JSON.
 */
@NullMarked
public final class EventLoopsLoad {
    static final List<Metric> METRICS = List.of(
            new Metric("one_loop_requests_s", "1/s"),
            new Metric("one_loop_cores", "busy"),
            new Metric("two_loops_requests_s", "1/s"),
            new Metric("two_loops_cores", "busy"),
            new Metric("speed_up", "two to one"));

    private static final int TURN_MS = 1_000;

    private EventLoopsLoad() {}

    /** Runs the load. Arguments: turns for each broker, most seconds of warm-up. */
    public static void main(String[] arguments) throws Exception {
        int turns = Integer.parseInt(arguments[0]);
        Jvms self = new Jvms(List.of(ProcessHandle.current().pid()));
        try (FedBroker one = FedBroker.start(1);
                FedBroker two = FedBroker.start(2)) {
            self.warmUp(Integer.parseInt(arguments[1]), () -> one.feed(TURN_MS) + two.feed(TURN_MS));
            Totals ofOne = new Totals();
            Totals ofTwo = new Totals();
            for (int turn = 0; turn < turns; turn++) {
                ofOne.add(one, self);
                ofTwo.add(two, self);
            }
            Map<String, Double> figures = new LinkedHashMap<>();
            figures.put("one_loop_requests_s", ofOne.requests / ofOne.seconds);
            figures.put("one_loop_cores", ofOne.cpuSeconds / ofOne.seconds);
            figures.put("two_loops_requests_s", ofTwo.requests / ofTwo.seconds);
            figures.put("two_loops_cores", ofTwo.cpuSeconds / ofTwo.seconds);
            figures.put("speed_up", (ofTwo.requests / ofTwo.seconds) / (ofOne.requests / ofOne.seconds));
            System.out.println(new ObjectMapper().writeValueAsString(figures));
        }
    }

    private static final class Totals {
        long requests;
        double seconds;
        double cpuSeconds;

        void add(FedBroker broker, Jvms self) throws Exception {
            double cpuBefore = self.cpuSeconds();
            Stopwatch turn = new Stopwatch();
            requests += broker.feed(TURN_MS);
            seconds += turn.seconds();
            cpuSeconds += self.cpuSeconds() - cpuBefore;
        }
    }
}
