package io.flotilla.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.env.ConnectionUsage;
import io.flotilla.broker.env.LogThrottle;
import io.flotilla.broker.env.SystemClock;
import io.flotilla.broker.net.ConnectionSlots.Admission;
import io.flotilla.broker.net.ConnectionSlots.ListenerSlots;
import io.flotilla.broker.net.ConnectionSlots.Slot;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConnectionSlotsTest {
    private final Map<String, InetAddress[]> dns = new HashMap<>();
    private final HostOverrides overrides =
            new HostOverrides(this::lookUp, Runnable::run, new LogThrottle(new SystemClock()));
    private final ConnectionSlots slots = new ConnectionSlots(1000, Integer.MAX_VALUE, 10, overrides::limitOf);
    private final ListenerSlots listener = new ListenerSlots();

    @Test
    void oneHostGetsEverySlotButNoHeadroom() throws IOException {
        assertThat(open(1, 1000)).allMatch(slot -> slot.admission == Admission.SERVED);
        assertThat(open(1, 10)).allMatch(slot -> slot.admission == Admission.WAITING);
        assertThat(open(1, 256)).allMatch(slot -> slot.admission == Admission.BROKERS_ONLY);
        assertThat(open(1, 10)).allMatch(slot -> slot.admission == Admission.REFUSED);
        assertThat(open(2, 50)).allMatch(slot -> slot.admission == Admission.HEADROOM);
        assertThat(slots.usage().busiestHost()).isEqualTo("127.0.0.1");
    }

    @ParameterizedTest
    @CsvSource({"1, 128", "1000, 128", "10000, 1000", "47952, 4096", "2147483647, 4096"})
    void lanesGrowWithTheLimit(int maxConnections, int lanes) {
        assertThat(new ConnectionSlots(maxConnections, 1, 0, overrides::limitOf).maxLanes())
                .isEqualTo(lanes);
    }

    @Test
    void allLanesLeaveSlotsForLinksEvenAfterTheLimitFalls() throws IOException {
        slots.limit(10_000, 1);
        slots.limit(1, 1);
        open(1, 1);

        assertThat(slots.maxLanes()).isEqualTo(1000);
        assertThat(open(1, 1000 + 128)).allMatch(slot -> slot.admission == Admission.BROKERS_ONLY);
        assertThat(open(1, 1)).allMatch(slot -> slot.admission == Admission.REFUSED);
    }

    @Test
    void severalLeaksLeaveHeadroomAndTheHeadroomIsBounded() throws IOException {
        for (int host = 1; host <= 3; host++) {
            open(host, 2000);
        }
        for (int host = 4; host < 29; host++) {
            assertThat(open(host, 1)).allMatch(slot -> slot.admission == Admission.HEADROOM);
        }
        assertThat(open(29, 1)).allMatch(slot -> slot.admission == Admission.REFUSED);
    }

    @Test
    void aLimitFarBelowTheOpenConnectionsLocksNoOtherHostOut() throws IOException {
        open(1, 1000);
        open(2, 1000);
        open(3, 1000);
        slots.limit(1, Integer.MAX_VALUE);
        assertThat(open(4, 5)).allMatch(slot -> slot.admission == Admission.HEADROOM);
    }

    @Test
    void aHigherLimitServesTheOldestThatStillWait() throws IOException {
        List<Slot> all = open(1, 1003);
        slots.release(all.remove(1000));
        slots.limit(1001, Integer.MAX_VALUE);
        assertThat(all.get(1000).turn).isDone();
        assertThat(all.get(1001).turn).isNotDone();

        all.forEach(slots::release);
        assertThat(slots.usage()).isEqualTo(new ConnectionUsage(0, 1001, Integer.MAX_VALUE, "", 0));
    }

    @Test
    void anOverrideExemptsAGatewayAndBlocksAHostButNotItsBroker() throws IOException {
        slots.limit(1000, 2);
        overrides.set(Map.of("127.0.0.2", 5, "::ffff:127.0.0.3", 0));

        assertThat(open(2, 6))
                .filteredOn(slot -> slot.admission == Admission.SERVED)
                .hasSize(5);
        assertThat(open(4, 6))
                .filteredOn(slot -> slot.admission == Admission.SERVED)
                .hasSize(2);
        assertThat(open(3, 6)).allMatch(slot -> slot.admission == Admission.BROKERS_ONLY);
    }

    @Test
    void blockedHostsAtAListenerForClientsTakeNoSlotsFromBrokers() throws IOException {
        ListenerSlots clients = new ListenerSlots();
        slots.limit(clients, Integer.MAX_VALUE, false);
        slots.limit(1000, 0);

        for (int host = 1; host <= 3; host++) {
            assertThat(open(clients, host, 300)).allMatch(slot -> slot.admission == Admission.REFUSED);
        }
        assertThat(open(4, 10)).allMatch(slot -> slot.admission == Admission.BROKERS_ONLY);
    }

    @Test
    void aHostNameFollowsDnsAndOutlastsItsFailure() throws IOException {
        overrides.set(Map.of("gateway", 7, "127.0.0.3", 9));
        assertThat(overrides.limitOf(address(2), 1)).isEqualTo(1);

        dns.put("gateway", new InetAddress[] {address(2), address(3)});
        overrides.refresh();
        dns.clear();
        overrides.refresh();
        assertThat(overrides.limitOf(address(2), 1)).isEqualTo(7);
        assertThat(overrides.limitOf(address(3), 1)).isEqualTo(9);

        overrides.set(Map.of());
        assertThat(overrides.limitOf(address(2), 1)).isEqualTo(1);
    }

    @Test
    void usageComparesEachHostWithItsOwnLimit() throws IOException {
        slots.limit(1000, 2);
        overrides.set(Map.of("127.0.0.2", 100, "127.0.0.3", 0));
        open(2, 5);
        open(3, 9);
        assertThat(slots.usage()).isEqualTo(new ConnectionUsage(5, 1000, 100, "127.0.0.2", 5));

        open(4, 2);
        assertThat(slots.usage()).isEqualTo(new ConnectionUsage(7, 1000, 2, "127.0.0.4", 2));
    }

    @Test
    void aFullListenerMakesOnlyItsOwnConnectionsWait() throws IOException {
        slots.limit(listener, 2, true);
        List<Slot> served = open(1, 2);
        List<Slot> waiting = open(2, 2);
        assertThat(waiting).allMatch(slot -> slot.admission == Admission.WAITING);

        Slot other = open(new ListenerSlots(), 2, 1).get(0);
        assertThat(other.admission).isEqualTo(Admission.SERVED);
        slots.release(other);
        assertThat(waiting.get(0).turn).isNotDone();

        slots.release(served.get(0));
        assertThat(waiting.get(0).turn).isDone();
        assertThat(waiting.get(1).turn).isNotDone();
        slots.limit(listener, 3, true);
        assertThat(waiting.get(1).turn).isDone();
    }

    private InetAddress[] lookUp(String host) throws UnknownHostException {
        if (!dns.containsKey(host)) {
            throw new UnknownHostException(host);
        }
        return dns.get(host);
    }

    private List<Slot> open(int host, int count) throws IOException {
        return open(listener, host, count);
    }

    private List<Slot> open(ListenerSlots at, int host, int count) throws IOException {
        InetAddress address = address(host);
        return new ArrayList<>(
                Stream.generate(() -> slots.claim(address, at)).limit(count).toList());
    }

    private static InetAddress address(int host) throws IOException {
        return InetAddress.getByAddress(new byte[] {127, 0, 0, (byte) host});
    }
}
