package io.flotilla.cli;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMethods;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The walls of {@code docs/internals/architecture.md}: who may know whom, and who may ask the world for time, threads, chance and files. */
@AnalyzeClasses(
        packages = "io.flotilla",
        importOptions = {DoNotIncludeTests.class, WallsTest.NoTestJars.class})
class WallsTest {
    private static final String BROKER = "io.flotilla.broker";
    private static final Path ROOT = Path.of("..");
    private static final List<String> MODULES = List.of(
            "wire",
            "raft",
            "log",
            "s3",
            "broker",
            "schemas",
            "client",
            "console",
            "registry",
            "iceberg",
            "cli",
            "testkit",
            "sim",
            "itests",
            "bench");

    /** The real adapters of the ports, which are there to ask the operating system. */
    private static final DescribedPredicate<JavaClass> ADAPTERS = resideInAnyPackage(
                    "io.flotilla.cli..", "io.flotilla.client..", "io.flotilla.console..", "io.flotilla.log.fs..")
            .or(named("io.flotilla.broker.env.System"))
            .or(named("io.flotilla.broker.http.server.RelayedAddress"))
            .or(named("io.flotilla.broker.net.Netty"));

    /** Leaves out the test support that other modules share as jars. */
    static final class NoTestJars implements ImportOption {
        @Override
        public boolean includes(Location location) {
            return !location.contains("-tests.jar");
        }
    }

    private static DescribedPredicate<JavaClass> named(String prefix) {
        return DescribedPredicate.describe(prefix + "*", type -> type.getName().startsWith(prefix));
    }

    // Libraries stay in their rooms.

    @ArchTest
    static final ArchRule nettyBeyondBuffersIsForTheNetworkAlone = noClasses()
            .that()
            .resideOutsideOfPackages("io.flotilla.broker.net..", "io.flotilla.broker.http..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    "io.netty.channel..",
                    "io.netty.handler..",
                    "io.netty.bootstrap..",
                    "io.netty.resolver..",
                    "io.netty.util.concurrent..");

    @ArchTest
    static final ArchRule yamlIsForApplyAlone = noClasses()
            .that(not(named("io.flotilla.cli.apply.YamlValue")))
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.snakeyaml..");

    @ArchTest
    static final ArchRule metricLibrariesAreForMetricsAlone = noClasses()
            .that()
            .resideOutsideOfPackage("io.flotilla.broker.metrics..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.prometheus..");

    /**
     * Reading a user's properties and Kerberos files, and sending stored records without a copy are the things outside {@code log.fs} that a
     * broker needs from the file system; the command, the certificate authority and the build-time generator are not part of a running broker.
     */
    @ArchTest
    static final ArchRule filesAreForTheFileSystemAlone = noClasses()
            .that(not(resideInAnyPackage("io.flotilla.log.fs..", "io.flotilla.cli..", "io.flotilla.wire.schema.."))
                    .and(not(named("io.flotilla.broker.config.read.PropertyFile")))
                    .and(not(named("io.flotilla.wire.sasl.Kerberos")))
                    .and(not(resideInAPackage("io.flotilla.client.tls")))
                    .and(not(named("io.flotilla.broker.net.FileParts"))))
            .should()
            .dependOnClassesThat(resideInAPackage("java.nio.channels..")
                    .and(not(named("java.nio.channels.ClosedChannelException")))
                    .or(named("java.nio.file.Files"))
                    .or(named("java.io.File"))
                    .or(named("java.io.RandomAccessFile")));

    // Modules and packages depend in one direction.

    @ArchTest
    static final ArchRule wireKnowsNothingOfOurs = noClasses()
            .that()
            .resideInAPackage("io.flotilla.wire..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.flotilla.raft..", "io.flotilla.log..", "io.flotilla.broker..");

    @ArchTest
    static final ArchRule raftKnowsNothingOfOurs = noClasses()
            .that()
            .resideInAPackage("io.flotilla.raft..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.flotilla.wire..", "io.flotilla.log..", "io.flotilla.broker..");

    @ArchTest
    static final ArchRule logKnowsRecordBatchesOnly = noClasses()
            .that()
            .resideInAPackage("io.flotilla.log..")
            .should()
            .dependOnClassesThat(resideInAnyPackage("io.flotilla.raft..", "io.flotilla.broker..")
                    .or(resideInAPackage("io.flotilla.wire..")
                            .and(not(resideInAnyPackage("io.flotilla.wire.record..", "io.flotilla.wire.format")))));

    @ArchTest
    static final ArchRule portsKnowNoBrokerLogic = classes()
            .that()
            .resideInAnyPackage("io.flotilla.broker.env..", "io.flotilla.broker.metrics..")
            .should()
            .onlyDependOnClassesThat(not(resideInAPackage("io.flotilla.broker.."))
                    .or(resideInAnyPackage(
                            "io.flotilla.broker.env..",
                            "io.flotilla.broker.memory",
                            "io.flotilla.broker.metrics..",
                            "io.flotilla.broker.security")));

    @ArchTest
    static final ArchRule theNetworkKnowsNoBrokerLogic = classes()
            .that()
            .resideInAnyPackage("io.flotilla.broker.net..", "io.flotilla.broker.peer..")
            .should()
            .onlyDependOnClassesThat(not(resideInAPackage("io.flotilla.broker.."))
                    .or(resideInAnyPackage(
                            "io.flotilla.broker.net..",
                            "io.flotilla.broker.peer..",
                            "io.flotilla.broker.clock",
                            "io.flotilla.broker.env..",
                            "io.flotilla.broker.memory",
                            "io.flotilla.broker.metrics..",
                            "io.flotilla.broker.config..")));

    @ArchTest
    static final ArchRule theClientKnowsTheProtocolOnly = noClasses()
            .that()
            .resideInAPackage("io.flotilla.client..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.flotilla.raft..", "io.flotilla.log..", "io.flotilla.broker..", "io.flotilla.cli..");

    /** Design decision 19: the console reaches the cluster as a client. Of the broker it knows the properties, the certificate, the verifier of tokens, the HTTP server and the codes of ACLs. */
    @ArchTest
    static final ArchRule theConsoleIsAClient = noClasses()
            .that()
            .resideInAPackage("io.flotilla.console..")
            .should()
            .dependOnClassesThat(resideInAPackage("io.flotilla.broker..")
                    .and(not(resideInAnyPackage(
                            "io.flotilla.broker.config..",
                            "io.flotilla.broker.env",
                            "io.flotilla.broker.net.tls",
                            "io.flotilla.broker.authn.jwt",
                            "io.flotilla.broker.http.server")))
                    .and(not(belongToAnyOf(Operation.class, ResourceType.class))));

    @ArchTest
    static void theBrokersLayersAreAsTheManualShowsThem(JavaClasses classes) {
        Map<String, Integer> depths = layerDepths();
        assertThat(depths.keySet()).isNotEmpty().allMatch(classes::containPackage, "exists");
        DescribedPredicate<JavaClass> inBroker =
                resideInAPackage(BROKER + "..").and(not(resideInAPackage(BROKER + ".cli")));
        for (JavaClass type : classes.that(inBroker)) {
            int depth = depthOf(type.getPackageName(), depths);
            assertThat(type.getDirectDependenciesFromSelf().stream()
                            .filter(use -> inBroker.test(use.getTargetClass()))
                            .filter(use -> depthOf(use.getTargetClass().getPackageName(), depths) < depth))
                    .as("uses of a higher layer")
                    .isEmpty();
        }
    }

    /** Returns the line on which the manual's table names each package. */
    private static Map<String, Integer> layerDepths() {
        List<String> rows = read(ROOT.resolve("docs/internals/architecture.md"))
                .lines()
                .dropWhile(line -> !line.startsWith("| Layer |"))
                .takeWhile(line -> line.startsWith("|"))
                .toList();
        Map<String, Integer> depths = new HashMap<>();
        for (String row : rows) {
            Pattern.compile("`(.+?)`")
                    .matcher(row)
                    .results()
                    .forEach(name -> depths.put(BROKER + "." + name.group(1), rows.indexOf(row)));
        }
        return depths;
    }

    /** The root package is above all layers. */
    private static int depthOf(String name, Map<String, Integer> depths) {
        if (name.equals(BROKER) || depths.containsKey(name)) {
            return depths.getOrDefault(name, 0);
        }
        String parent = name.substring(0, name.lastIndexOf('.'));
        assertThat(parent).as("%s needs a layer in architecture.md", name).isNotEqualTo(BROKER);
        return depthOf(parent, depths);
    }

    // Time, threads and chance come through the ports, so that a simulation decides them.

    private static final Set<String> BANNED_CALLS = Set.of(
            "java.lang.System.currentTimeMillis",
            "java.lang.System.nanoTime",
            "java.lang.Thread.sleep",
            "java.lang.Thread.<init>",
            "java.util.concurrent.ThreadLocalRandom.current",
            "java.util.UUID.randomUUID",
            "java.util.Random.<init>",
            "java.lang.Math.random",
            "java.security.SecureRandom.<init>",
            "java.time.Instant.now",
            "java.util.Date.<init>");

    @ArchTest
    static final ArchRule timeThreadsAndChanceComeThroughPorts = noClasses()
            .that(not(ADAPTERS))
            .should()
            .accessTargetWhere(DescribedPredicate.<JavaAccess<?>>describe(
                    "is one of " + BANNED_CALLS,
                    access -> BANNED_CALLS.contains(access.getTargetOwner().getName() + "."
                            + access.getTarget().getName())));

    /** A budget must not be divided by the loops, and no thread may see a clock jump before it is checked. So all loops share these. */
    @ArchTest
    static final ArchRule stateNeedsNoLocks = noMethods()
            .that()
            .areDeclaredInClassesThat(not(ADAPTERS.or(named("io.flotilla.raft.host.IntakeBudget"))
                    .or(named("io.flotilla.broker.net.ConnectionSlots"))
                    .or(named("io.flotilla.broker.clock.ClusterClock"))))
            .should()
            .haveModifier(JavaModifier.SYNCHRONIZED);

    // What the byte code does not show.

    private record Source(Path path, String text) {}

    private static List<Source> sources() {
        return MODULES.stream()
                .map(module -> ROOT.resolve(module).resolve("src/main/java"))
                .filter(Files::isDirectory)
                .flatMap(WallsTest::walk)
                .filter(path -> path.toString().endsWith(".java"))
                .map(path -> new Source(path, read(path)))
                .toList();
    }

    private static Stream<Path> walk(Path directory) {
        try (Stream<Path> paths = Files.walk(directory)) {
            return paths.sorted().toList().stream();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String read(Path path) {
        try {
            return Files.readString(path);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<String> containing(String pattern) {
        Pattern compiled = Pattern.compile(pattern);
        return sources().stream()
                .filter(source -> compiled.matcher(source.text()).find())
                .map(source -> source.path().toString())
                .toList();
    }

    @Test
    void everyPackageSaysWhatLivesInIt() {
        assertThat(sources()).isNotEmpty().allSatisfy(source -> assertThat(
                        source.path().resolveSibling("package-info.java"))
                .exists());
        assertThat(containing("^package [\\w.]+;\\s*$").stream().filter(path -> path.endsWith("package-info.java")))
                .as("package-info without a docstring")
                .isEmpty();
    }

    @Test
    void nothingSynchronizes() {
        assertThat(containing("\\bsynchronized\\s*\\("))
                .allMatch(path -> path.contains("io/flotilla/log/fs/"), "is a file system, which threads share");
    }

    @Test
    void nothingIsLeftForLater() {
        assertThat(containing("\\b(TODO|FIXME|XXX)\\b")).isEmpty();
    }
}
