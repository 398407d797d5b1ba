package io.flotilla.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.env.LogThrottle;
import io.flotilla.broker.env.SystemClock;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class HostResolverTest {
    private static final String HOST = "broker-2";

    private final NettyScheduler scheduler = new NettyScheduler(1, 1);
    private final Map<String, InetAddress> zone = new HashMap<>();
    private final Queue<Runnable> lookups = new ArrayDeque<>();

    @AfterEach
    void close() {
        scheduler.close();
    }

    @Test
    void aHostKeepsItsLastAddressWhileDnsFails() throws Exception {
        HostResolver resolver = new HostResolver(this::lookUp, Runnable::run, new LogThrottle(new SystemClock()));
        assertThat(resolve(resolver)).isCompletedExceptionally();

        InetAddress address = publish(2);
        assertThat(resolve(resolver)).isCompletedWithValue(address);
        zone.clear();
        assertThat(resolve(resolver).get(1, TimeUnit.MINUTES)).isEqualTo(address);
    }

    @Test
    void aHangingLookupTakesOneThreadAndItsLateAnswerCounts() throws Exception {
        HostResolver resolver = new HostResolver(this::lookUp, lookups::add, new LogThrottle(new SystemClock()));
        InetAddress first = publish(2);
        assertThat(resolve(resolver)).isNotDone();
        lookups.remove().run();

        InetAddress second = publish(3);
        assertThat(resolve(resolver).get(1, TimeUnit.MINUTES)).isEqualTo(first);
        assertThat(resolve(resolver)).isCompletedWithValue(first);
        assertThat(lookups).hasSize(1);

        lookups.remove().run();
        assertThat(resolve(resolver).get(1, TimeUnit.MINUTES)).isEqualTo(second);
    }

    private CompletableFuture<InetAddress> resolve(HostResolver resolver) {
        return resolver.resolve(HOST, scheduler.loop(0));
    }

    private InetAddress publish(int lastByte) throws UnknownHostException {
        zone.put(HOST, InetAddress.getByAddress(HOST, new byte[] {127, 0, 0, (byte) lastByte}));
        return zone.get(HOST);
    }

    private InetAddress lookUp(String host) throws UnknownHostException {
        if (!zone.containsKey(host)) {
            throw new UnknownHostException(host);
        }
        return zone.get(host);
    }
}
