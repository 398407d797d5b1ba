package io.flotilla.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.env.ConnectionUsage;
import io.flotilla.broker.net.ConnectionSlots.Admission;
import io.flotilla.broker.net.ConnectionSlots.Slot;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConnectionSlotsTest {
    private final ConnectionSlots slots = new ConnectionSlots(1000, Integer.MAX_VALUE, 10);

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
        assertThat(new ConnectionSlots(maxConnections, 1, 0).maxLanes()).isEqualTo(lanes);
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

    private List<Slot> open(int host, int count) throws IOException {
        InetAddress address = InetAddress.getByAddress(new byte[] {127, 0, 0, (byte) host});
        return new ArrayList<>(
                Stream.generate(() -> slots.claim(address)).limit(count).toList());
    }
}
