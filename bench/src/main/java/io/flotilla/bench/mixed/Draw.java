package io.flotilla.bench.mixed;

import static io.flotilla.bench.mixed.apps.Pipeline.Writers.FLAT_OUT;
import static io.flotilla.bench.mixed.apps.Pipeline.Writers.FOREVER;

import io.flotilla.bench.mixed.apps.Application;
import io.flotilla.bench.mixed.apps.BacklogFleet;
import io.flotilla.bench.mixed.apps.DeployingGroup;
import io.flotilla.bench.mixed.apps.MetadataFleet;
import io.flotilla.bench.mixed.apps.OneShotProducers;
import io.flotilla.bench.mixed.apps.Pipeline;
import io.flotilla.bench.mixed.apps.Pipeline.Batching;
import io.flotilla.bench.mixed.apps.Pipeline.Habit;
import io.flotilla.bench.mixed.apps.Pipeline.Readers;
import io.flotilla.bench.mixed.apps.Pipeline.Writers;
import io.flotilla.bench.mixed.apps.Provisioning;
import io.flotilla.bench.mixed.apps.Quiet;
import io.flotilla.bench.mixed.apps.RestartingFleet;
import io.flotilla.bench.mixed.apps.ScrapedGroups;
import io.flotilla.bench.mixed.apps.StalledFleet;
import io.flotilla.bench.mixed.client.Access;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.Supplier;

/**
 * Draws a seed's plan: the quiet application, three heavy ones of different kinds, and seven to nine light ones. The ranges let two cores
 * carry brokers and clients together.
 */
final class Draw {
    private static final int HEAVY = 3;
    private static final int LIGHT_BYTES_PER_SECOND = 300_000;

    private final Random random;
    private final List<Application> drawn = new ArrayList<>();

    private Draw(long seed) {
        // The first numbers of Random hardly differ between neighbouring seeds.
        random = new Random(new SplittableRandom(seed).nextLong());
    }

    /** Returns the same plan for the same seed. */
    static SeedPlan plan(long seed) {
        Draw draw = new Draw(seed);
        draw.applications();
        int loops = draw.oneOf(List.of(1, 1, 2, 3, 4));
        draw.replaceAHeavyOne();
        return new SeedPlan(seed, loops, new Quiet(), List.copyOf(draw.drawn));
    }

    private void applications() {
        List<Supplier<Application>> heavy = new ArrayList<>(List.of(
                this::uploads,
                this::firehose,
                this::shippers,
                this::services,
                this::gateways,
                this::analysts,
                this::functions));
        Collections.shuffle(heavy, random);
        heavy.subList(0, HEAVY).forEach(kind -> drawn.add(kind.get()));
        List<Supplier<Application>> light = List.of(
                this::events, this::events, this::trickle, this::jobs, this::payments, this::table, this::queue);
        for (int left = between(7, 9); left > 0; left--) {
            drawn.add(oneOf(light).get());
        }
    }

    /** Three seeds in seven load a coordinator or the controller. This draw comes last, so it changes nothing else in a plan. */
    private void replaceAHeavyOne() {
        int kind = random.nextInt(7);
        switch (kind) {
            case 1 ->
                drawn.set(0, new DeployingGroup("deploy-1", cheapAccess(), between(10, 30), between(1_000, 1_500), 40));
            case 2 -> drawn.set(0, new ScrapedGroups("groups-1", access(), between(2_000, 4_000), between(12, 48)));
            case 4 ->
                drawn.set(0, new Provisioning("acls-1", between(5, 30), between(40_000, 50_000), 500, between(20, 60)));
            default -> {}
        }
    }

    // Heavy applications.

    /** Large records, whose client also writes short ones to another topic. */
    private Application uploads() {
        int bytes = between(200_000, 800_000);
        int perSecond = between(6_000_000, 9_000_000) / bytes;
        Batching batching = new Batching(16_384, oneOf(List.of(5, 20)), "none");
        Writers writers = new Writers(1, FOREVER, perSecond, bytes, batching, 1_000, 1, 0, 3 * between(1, 10));
        Readers readers = new Readers(1, oneOf(List.of(Habit.TAIL, Habit.STALL)), protocol());
        return new Pipeline(name("uploads"), access(), between(1, 6), Map.of(), between(0, 10), writers, readers);
    }

    private Application firehose() {
        Writers writers = new Writers(
                between(1, 3), FOREVER, FLAT_OUT, spread(100, 100_000), batching(), keys(), between(1, 8), 0, 0);
        return new Pipeline(name("firehose"), access(), spread(1, 48), Map.of(), between(10, 70), writers, readers());
    }

    private Application shippers() {
        Access access = access();
        int clients = spread(64, maxClients(access));
        int batches = between(4_000, 9_000);
        int requests = Math.min(5, batches / clients);
        int width = Math.min(16, Math.round((float) batches / clients / requests));
        String codec = oneOf(List.of("gzip", "gzip", "gzip", "zstd", "lz4", "snappy", "none"));
        // About 16 KB a batch, the producer's default.
        int lines = switch (codec) {
            case "gzip", "zstd" -> 600;
            case "none" -> 60;
            default -> 300;
        };
        return new BacklogFleet(name("shippers"), access, between(30, 70), clients, requests, width, lines, codec);
    }

    private Application services() {
        Access access = access();
        int clients = access.usesTls() ? between(50, 150) : between(1_000, 3_000);
        return new RestartingFleet(name("services"), access, between(5, 40), between(35, 60), clients);
    }

    private Application gateways() {
        return new MetadataFleet(
                name("gateways"),
                cheapAccess(),
                between(20, 60),
                between(30, 50),
                between(1_000, 2_000),
                between(500, 1_000),
                between(1, 3));
    }

    private Application analysts() {
        Access access = oneOf(List.of(Access.TLS, Access.TLS, Access.TLS, Access.PLAINTEXT));
        return new StalledFleet(
                name("analysts"), access, between(5, 30), between(maxClients(access) * 2 / 3, maxClients(access)));
    }

    private Application functions() {
        return new OneShotProducers(name("functions"), access(), between(0, 10), between(30_000, 50_000));
    }

    // Light applications.

    private Application events() {
        Map<String, String> config =
                random.nextInt(4) == 0 ? Map.of("compression.type", oneOf(List.of("gzip", "zstd", "lz4"))) : Map.of();
        return light("events", config, writers(between(1, 3), FOREVER, spread(10, 1_000), keys(), 0), readers());
    }

    private Application trickle() {
        return light("trickle", Map.of(), writers(1, FOREVER, between(1, 3), keys(), 0), readers());
    }

    private Application jobs() {
        return light("jobs", Map.of(), writers(between(1, 3), between(1, 8), spread(3, 100), keys(), 0), readers());
    }

    private Application payments() {
        Writers writers = writers(between(1, 3), oneOf(List.of(FOREVER, 10)), spread(5, 100), keys(), spread(2, 50));
        return light("payments", Map.of(), writers, readers());
    }

    private Application table() {
        Map<String, String> config =
                Map.of("cleanup.policy", "compact", "segment.ms", "5000", "min.cleanable.dirty.ratio", "0.1");
        return light(
                "table", config, writers(between(1, 2), FOREVER, spread(20, 500), spread(10, 5_000), 0), readers());
    }

    private Application queue() {
        Readers readers = new Readers(between(1, 4), Habit.QUEUE, protocol());
        return light("queue", Map.of(), writers(1, FOREVER, spread(5, 300), keys(), 0), readers);
    }

    private Application light(String kind, Map<String, String> config, Writers writers, Readers readers) {
        return new Pipeline(name(kind), access(), spread(1, 24), config, between(0, 20), writers, readers);
    }

    // Their parts.

    private Writers writers(int clients, int lifetimeSeconds, int perSecond, int keys, int perTransaction) {
        int bytes = spread(20, LIGHT_BYTES_PER_SECOND / perSecond);
        return new Writers(
                clients, lifetimeSeconds, perSecond, bytes, batching(), keys, between(1, 8), perTransaction, 0);
    }

    private Batching batching() {
        return new Batching(
                oneOf(List.of(1_024, 16_384, 16_384, 131_072, 524_288)),
                oneOf(List.of(0, 5, 5, 50, 200)),
                oneOf(List.of("none", "none", "gzip", "snappy", "lz4", "zstd")));
    }

    private Readers readers() {
        Habit habit = oneOf(List.of(Habit.TAIL, Habit.TAIL, Habit.REPLAY, Habit.SEEK, Habit.STALL, Habit.COMMIT_EACH));
        return new Readers(between(1, 2), habit, protocol());
    }

    private String protocol() {
        return oneOf(List.of("classic", "consumer"));
    }

    private int keys() {
        return random.nextInt(3) == 0 ? 0 : spread(2, 100_000);
    }

    private Access access() {
        return oneOf(List.of(Access.PLAINTEXT, Access.PLAINTEXT, Access.TLS, Access.PLAIN, Access.SCRAM));
    }

    private Access cheapAccess() {
        return oneOf(List.of(Access.PLAINTEXT, Access.PLAIN));
    }

    /** TLS and SCRAM cost the clients more CPU than the brokers. */
    private static int maxClients(Access access) {
        return switch (access) {
            case PLAINTEXT, PLAIN -> 3_000;
            case TLS -> 700;
            case SCRAM -> 200;
        };
    }

    private String name(String kind) {
        return kind + "-" + (drawn.size() + 1);
    }

    private <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private int between(int min, int max) {
        return min + random.nextInt(max - min + 1);
    }

    /** Draws each order of magnitude equally often. */
    private int spread(int min, int max) {
        return (int) Math.round(min * StrictMath.pow((double) max / min, random.nextDouble()));
    }
}
