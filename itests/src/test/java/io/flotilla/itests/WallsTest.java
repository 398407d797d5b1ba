package io.flotilla.itests;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noFields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMethods;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.CompositeArchRule;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.replica.RecordDeletion;
import io.flotilla.broker.replica.Replica;
import io.flotilla.broker.replica.ReplicaMirror;
import io.flotilla.broker.replica.ReplicaReads;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.broker.replica.ReplicaWaiters;
import io.flotilla.broker.replica.ReplicaWrites;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.log.LogOffsets;
import io.flotilla.log.LogView;
import io.flotilla.log.PartitionLog;
import io.flotilla.log.StoredRecords;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.raft.core.QuorumView;
import io.flotilla.raft.core.RaftCore;
import io.flotilla.raft.host.LeaderControl;
import io.flotilla.raft.host.RaftGroup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The walls of {@code docs/internals/architecture.md}: who may know whom, and who may ask the world for time, threads, chance and files.
 * Lives in the module that Maven builds last, so that it sees the classes of all others.
 */
class WallsTest {
    private static final String BROKER = "io.flotilla.broker";
    private static final Path ROOT = Path.of("..");
    private static final List<String> MODULES = List.of(
            "wire",
            "raft",
            "log",
            "extensions/s3",
            "extensions/azure",
            "broker",
            "extensions/schemas",
            "tools/client",
            "tools/console",
            "extensions/registry",
            "extensions/iceberg",
            "tools/cli",
            "testkit",
            "sim",
            "itests",
            "bench");

    /** The real adapters of the ports, which are there to ask the operating system. */
    private static final DescribedPredicate<JavaClass> ADAPTERS = in(
                    "io.flotilla.cli..", "io.flotilla.client..", "io.flotilla.console..", "io.flotilla.log.fs..")
            .or(in("io.flotilla.s3..", "io.flotilla.azure..", "io.flotilla.broker.oauth"))
            .or(named("io.flotilla.log.remote.store.StartProbe"))
            .or(named("io.flotilla.broker.env.System"))
            .or(named("io.flotilla.broker.http.server.RelayedAddress"))
            .or(named("io.flotilla.broker.net.Netty"));

    private static final JavaClasses ALL = importModules();
    private static final JavaClasses PRODUCT = ALL.that(
            not(in("io.flotilla.testkit..", "io.flotilla.sim..", "io.flotilla.itests..", "io.flotilla.bench..")));
    private static final List<Source> SOURCES = readSources();

    private static JavaClasses importModules() {
        // The rules need only the names of libraries' classes.
        ArchConfiguration.get().setResolveMissingDependenciesFromClassPath(false);
        // The nested classes of generated messages use only what their outer classes use.
        Pattern messageParts = Pattern.compile(".*/wire/message/\\w+(Request|Response)\\$.*");
        return new ClassFileImporter()
                .withImportOption(file -> !file.matches(messageParts))
                .importPaths(MODULES.stream()
                        .map(module -> ROOT.resolve(module).resolve("target/classes/io/flotilla"))
                        .filter(Files::isDirectory)
                        .toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"broker", "cli", "registry", "iceberg", "s3", "azure"})
    void theRulesCover(String module) {
        assertThat(PRODUCT.stream().anyMatch(in("io.flotilla." + module + "..")))
                .isTrue();
    }

    /** Matches each package once. ArchUnit's own predicate runs its regular expressions for every dependency. */
    private static DescribedPredicate<JavaClass> in(String... packages) {
        DescribedPredicate<JavaClass> resides = JavaClass.Predicates.resideInAnyPackage(packages);
        Map<String, Boolean> known = new HashMap<>();
        return DescribedPredicate.describe(
                resides.getDescription(),
                type -> known.computeIfAbsent(type.getPackageName(), name -> resides.test(type)));
    }

    private static DescribedPredicate<JavaClass> named(String prefix) {
        return DescribedPredicate.describe(prefix + "*", type -> type.getName().startsWith(prefix));
    }

    // Libraries stay in their rooms.

    @Test
    void nettyBeyondBuffersIsForTheNetworkAlone() {
        noClasses()
                .that()
                .resideOutsideOfPackages("io.flotilla.broker.net..", "io.flotilla.broker.http..")
                .should()
                .dependOnClassesThat(in(
                        "io.netty.channel..",
                        "io.netty.handler..",
                        "io.netty.bootstrap..",
                        "io.netty.resolver..",
                        "io.netty.util.concurrent.."))
                .check(PRODUCT);
    }

    /**
     * Netty's primitive maps take quadratic time to remove consecutive keys, such as ids and offsets. Each exception scatters its keys
     * with a hash function.
     */
    @Test
    void primitiveMapsGetOnlyScatteredKeys() {
        noClasses()
                .that(not(named("io.flotilla.log.producer.ProducerTable"))
                        .and(not(named("io.flotilla.iceberg.upkeep.ReachableFiles"))))
                .should()
                .dependOnClassesThat(in("io.netty.util.collection.."))
                .check(ALL);
    }

    @Test
    void yamlIsForApplyAlone() {
        noClasses()
                .that(not(named("io.flotilla.cli.apply.YamlParser")))
                .should()
                .dependOnClassesThat(in("org.snakeyaml.."))
                .check(PRODUCT);
    }

    @Test
    void metricLibrariesAreForMetricsAlone() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.flotilla.broker.metrics..")
                .should()
                .dependOnClassesThat(in("io.prometheus.."))
                .check(PRODUCT);
    }

    /**
     * Reading a user's properties and login files, and sending stored records without a copy are the things outside {@code log.fs} that a
     * broker needs from the file system; the command, the certificate authority and the build-time generator are not part of a running broker.
     */
    @Test
    void filesAreForTheFileSystemAlone() {
        noClasses()
                .that(not(in("io.flotilla.log.fs..", "io.flotilla.cli..", "io.flotilla.wire.schema.."))
                        .and(not(named("io.flotilla.broker.config.read.PropertyFile")))
                        .and(not(named("io.flotilla.wire.sasl.Kerberos")))
                        .and(not(named("io.flotilla.broker.oauth.ServiceLogin")))
                        .and(not(named("io.flotilla.broker.net.tls.ClientKeys")))
                        .and(not(in("io.flotilla.client.tls")))
                        .and(not(named("io.flotilla.broker.net.FileParts"))))
                .should()
                .dependOnClassesThat(in("java.nio.channels..")
                        .and(not(named("java.nio.channels.ClosedChannelException")))
                        .or(named("java.nio.file.Files"))
                        .or(named("java.io.File"))
                        .or(named("java.io.RandomAccessFile")))
                .check(PRODUCT);
    }

    /** The exceptions delete only saved lists and state, or are stores that pass the call on. */
    @Test
    void oneGateDeletesObjectsWithRecords() {
        noClasses()
                .that(not(named(BROKER + ".objectstore.write.DeletionGate"))
                        .and(not(in(BROKER + ".objectstore.backup")))
                        .and(not(named(BROKER + ".objectstore.generation.SupersededHistory")))
                        .and(not(JavaClass.Predicates.assignableTo(ObjectStore.class))))
                .should()
                .accessTargetWhere(DescribedPredicate.<JavaAccess<?>>describe(
                        "is ObjectStore.delete",
                        access -> access.getName().equals("delete")
                                && access.getTargetOwner().isAssignableTo(ObjectStore.class)))
                .check(PRODUCT);
    }

    // Features use a replica through ReplicaView and its roles.

    private static final DescribedPredicate<JavaClass> REPLICA =
            in("io.flotilla.raft..", "io.flotilla.log..", BROKER + ".replica..");

    /** The packages that open, move and repair logs. */
    private static final DescribedPredicate<JavaClass> LOG_OWNERS =
            REPLICA.or(in(BROKER + ".lifecycle..", BROKER + ".logdir..", BROKER + ".maintenance.."));

    private static final ArchRule CORE_IS_HIDDEN =
            noClasses().that(not(REPLICA)).should().dependOnClassesThat().belongToAnyOf(RaftCore.class);

    private static final ArchRule LOG_IS_HIDDEN = noClasses()
            .that(not(LOG_OWNERS))
            .should()
            .dependOnClassesThat()
            .belongToAnyOf(PartitionLog.class, LogView.class, RaftGroup.class);

    /** Look-ups return a {@link Replica}, on which a feature may call only what {@link ReplicaView} has. */
    private static final ArchRule REPLICA_IS_HIDDEN = noClasses()
            .that(not(LOG_OWNERS))
            .should()
            .accessTargetWhere(DescribedPredicate.<JavaAccess<?>>describe(
                    "is in Replica but not in ReplicaView",
                    access -> access.getTargetOwner().isEquivalentTo(Replica.class)
                            && Stream.of(ReplicaView.class.getMethods())
                                    .noneMatch(method -> method.getName().equals(access.getName()))));

    /** The override in {@link Replica} returns the whole log directory. */
    private static final ArchRule DIRECTORY_IS_HIDDEN =
            noClasses().that(not(LOG_OWNERS)).should().callMethod(Replica.class, "directory");

    /** A role in a field would escape the check of the loop. */
    private static final ArchRule ROLES_ARE_NOT_KEPT = noFields()
            .that()
            .areDeclaredInClassesThat(not(REPLICA))
            .should()
            .haveRawType(belongToAnyOf(
                    ReplicaReads.class,
                    ReplicaWaiters.class,
                    ReplicaWrites.class,
                    ReplicaMirror.class,
                    RecordDeletion.class,
                    LogOffsets.class,
                    StoredRecords.class,
                    QuorumView.class,
                    LeaderControl.class));

    @Test
    void featuresUseAReplicaThroughItsRoles() {
        List.of(CORE_IS_HIDDEN, LOG_IS_HIDDEN, REPLICA_IS_HIDDEN, DIRECTORY_IS_HIDDEN, ROLES_ARE_NOT_KEPT)
                .forEach(rule -> rule.check(PRODUCT));
    }

    record OffendingFeature(Replica replica, QuorumView kept) {
        long uncommittedEntries() {
            return replica.log().lastIndex() - replica.group().core().commitIndex();
        }

        void abandonDirectory() {
            replica.directory().abandon();
        }
    }

    @Test
    void aFeatureThatReachesPastTheRolesFails() {
        JavaClasses offender = new ClassFileImporter().importClasses(OffendingFeature.class);

        assertThatThrownBy(() -> CORE_IS_HIDDEN.check(offender)).hasMessageContaining("RaftCore.commitIndex()");
        assertThatThrownBy(() -> LOG_IS_HIDDEN.check(offender))
                .hasMessageContainingAll("PartitionLog.lastIndex()", "RaftGroup.core()");
        assertThatThrownBy(() -> REPLICA_IS_HIDDEN.check(offender)).hasMessageContaining("Replica.log()");
        assertThatThrownBy(() -> DIRECTORY_IS_HIDDEN.check(offender)).hasMessageContaining("Replica.directory()");
        assertThatThrownBy(() -> ROLES_ARE_NOT_KEPT.check(offender)).hasMessageContaining("OffendingFeature.kept");
    }

    // Clients' work reaches a loop only through ClientLoop, which takes turns.

    /** Handlers, coordinators and the controller, less what serves peers, Raft or the broker's own upkeep. */
    private static final DescribedPredicate<JavaClass> SERVES_CLIENTS = in(Stream.of(
                            "api objectstore.api request validation txnpartition coordinator internaltopic group txn sharestate controller"
                                    .split(" "))
                    .map(name -> BROKER + "." + name + "..")
                    .toArray(String[]::new))
            .or(JavaClass.Predicates.implement(Handler.class))
            .and(not(named(BROKER + ".fitness.StatusExchange")))
            .and(not(named(BROKER + ".maintenance.ForceReplicaHandler")))
            .and(not(named(BROKER + ".txnpartition.HangingTransactions")))
            .and(not(named(BROKER + ".coordinator.Loader")))
            .and(not(named(BROKER + ".controller.MetadataSnapshotter")));

    /** These pass the direct loop to {@link EventLoop#forClients}, append a batch to the log, or hand the leadership over. */
    private static final Set<String> MAY_USE_DIRECT_LOOP =
            Set.of("Tenure.<init>", "Tenure.apply", "MachineHost.passOn");

    private static ArchRule noDirectLoop(DescribedPredicate<JavaClass> types) {
        DescribedPredicate<JavaAccess<?>> direct = DescribedPredicate.describe("is a loop without turns", access -> {
            boolean gets = access.getTarget() instanceof AccessTarget.CodeUnitAccessTarget target
                    && target.getRawReturnType().isEquivalentTo(EventLoop.class);
            boolean uses = access.getTargetOwner().isEquivalentTo(EventLoop.class)
                    && !access.getName().equals("forClients");
            String origin = access.getOriginOwner().getSimpleName() + "."
                    + access.getOrigin().getName();
            return (gets || uses || access.getName().equals("runForClient")) && !MAY_USE_DIRECT_LOOP.contains(origin);
        });
        return CompositeArchRule.of(noClasses().that(types).should().accessTargetWhere(direct))
                .and(noFields().that().areDeclaredInClassesThat(types).should().haveRawType(EventLoop.class));
    }

    @Test
    void clientsWorkReachesALoopOnlyInTurns() {
        noDirectLoop(SERVES_CLIENTS).check(PRODUCT);
    }

    record OffendingHandler(EventLoop kept) {
        void submit(ReplicaView replica, Runnable step) {
            CompletableFuture.runAsync(step, replica.loop()).join();
            kept.dispatch(step);
        }
    }

    @Test
    void aHandlerThatTakesTheDirectWayFails() {
        JavaClasses offender = new ClassFileImporter().importClasses(OffendingHandler.class);

        assertThatThrownBy(() -> noDirectLoop(DescribedPredicate.alwaysTrue()).check(offender))
                .hasMessageContainingAll("ReplicaView.loop()", "EventLoop.dispatch(", "OffendingHandler.kept");
    }

    // Modules and packages depend in one direction.

    @Test
    void noPackageOfAnyModuleIsInACycle() {
        assertNoCycles(name -> name.startsWith("io.flotilla.") ? SliceIdentifier.of(name) : SliceIdentifier.ignore());
    }

    @Test
    void noPackageOfTheTableOfLayersIsInACycle() {
        Set<String> listed = layerDepths().keySet();
        assertNoCycles(name -> name.startsWith(BROKER + ".") && !name.equals(BROKER + ".cli")
                ? SliceIdentifier.of(listedAs(name, listed))
                : SliceIdentifier.ignore());
    }

    private static void assertNoCycles(Function<String, SliceIdentifier> sliceOfPackage) {
        Map<String, SliceIdentifier> known = new HashMap<>();
        SliceAssignment assignment = new SliceAssignment() {
            @Override
            public SliceIdentifier getIdentifierOf(JavaClass type) {
                return known.computeIfAbsent(type.getPackageName(), sliceOfPackage);
            }

            @Override
            public String getDescription() {
                return "packages";
            }
        };
        slices().assignedFrom(assignment).should().beFreeOfCycles().check(ALL);
    }

    @Test
    void wireKnowsNothingOfOurs() {
        noClasses()
                .that()
                .resideInAPackage("io.flotilla.wire..")
                .should()
                .dependOnClassesThat(in("io.flotilla.raft..", "io.flotilla.log..", "io.flotilla.broker.."))
                .check(PRODUCT);
    }

    @Test
    void raftKnowsNothingOfOurs() {
        noClasses()
                .that()
                .resideInAPackage("io.flotilla.raft..")
                .should()
                .dependOnClassesThat(in("io.flotilla.wire..", "io.flotilla.log..", "io.flotilla.broker.."))
                .check(PRODUCT);
    }

    @Test
    void logKnowsRecordBatchesOnly() {
        noClasses()
                .that()
                .resideInAPackage("io.flotilla.log..")
                .should()
                .dependOnClassesThat(in("io.flotilla.raft..", "io.flotilla.broker..")
                        .or(in("io.flotilla.wire..")
                                .and(not(in(
                                        "io.flotilla.wire.record..",
                                        "io.flotilla.wire.format",
                                        "io.flotilla.wire.text")))))
                .check(PRODUCT);
    }

    @Test
    void portsKnowNoBrokerLogic() {
        classes()
                .that()
                .resideInAnyPackage("io.flotilla.broker.env..", "io.flotilla.broker.metrics..")
                .should()
                .onlyDependOnClassesThat(not(in("io.flotilla.broker.."))
                        .or(in(
                                "io.flotilla.broker.env..",
                                "io.flotilla.broker.memory",
                                "io.flotilla.broker.metrics..",
                                "io.flotilla.broker.security")))
                .check(PRODUCT);
    }

    @Test
    void theNetworkKnowsNoBrokerLogic() {
        classes()
                .that()
                .resideInAnyPackage("io.flotilla.broker.net..", "io.flotilla.broker.peer..")
                .should()
                .onlyDependOnClassesThat(not(in("io.flotilla.broker.."))
                        .or(in(
                                "io.flotilla.broker.net..",
                                "io.flotilla.broker.peer..",
                                "io.flotilla.broker.objectstore",
                                "io.flotilla.broker.clock",
                                "io.flotilla.broker.env..",
                                "io.flotilla.broker.memory",
                                "io.flotilla.broker.metrics..",
                                "io.flotilla.broker.config..")))
                .check(PRODUCT);
    }

    @Test
    void noExtensionKnowsATool() {
        noClasses()
                .that(inModulesOf("extensions/"))
                .should()
                .dependOnClassesThat(inModulesOf("tools/"))
                .check(PRODUCT);
    }

    /** A module's package has the name of its folder. */
    private static DescribedPredicate<JavaClass> inModulesOf(String folder) {
        return in(MODULES.stream()
                .filter(module -> module.startsWith(folder))
                .map(module -> "io.flotilla." + module.substring(folder.length()) + "..")
                .toArray(String[]::new));
    }

    @Test
    void theClientKnowsTheProtocolOnly() {
        noClasses()
                .that()
                .resideInAPackage("io.flotilla.client..")
                .should()
                .dependOnClassesThat(
                        in("io.flotilla.raft..", "io.flotilla.log..", "io.flotilla.broker..", "io.flotilla.cli.."))
                .check(PRODUCT);
    }

    /** There is one way in: the console reaches the cluster as a client. Of the broker it knows the properties, the certificate, the verifier and the client of tokens, the HTTP server, the memory plan and the codes of ACLs. */
    @Test
    void theConsoleIsAClient() {
        noClasses()
                .that()
                .resideInAPackage("io.flotilla.console..")
                .should()
                .dependOnClassesThat(in("io.flotilla.broker..")
                        .and(not(in(
                                "io.flotilla.broker.config..",
                                "io.flotilla.broker.env",
                                "io.flotilla.broker.net.tls",
                                "io.flotilla.broker.authn.jwt",
                                "io.flotilla.broker.oauth",
                                "io.flotilla.broker.memory",
                                "io.flotilla.broker.http.server")))
                        .and(not(belongToAnyOf(Operation.class, ResourceType.class))))
                .check(PRODUCT);
    }

    @Test
    void theBrokersLayersAreAsTheManualShowsThem() {
        Map<String, Integer> depths = layerDepths();
        assertThat(depths.keySet()).isNotEmpty().allMatch(PRODUCT::containPackage, "exists");
        DescribedPredicate<JavaClass> inBroker = in(BROKER + "..").and(not(in(BROKER + ".cli")));
        for (JavaClass type : PRODUCT.that(inBroker)) {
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
        return name.equals(BROKER) ? 0 : depths.get(listedAs(name, depths.keySet()));
    }

    /** Returns the package itself or its nearest parent, whichever the table of layers names. */
    private static String listedAs(String name, Set<String> listed) {
        if (listed.contains(name)) {
            return name;
        }
        String parent = name.substring(0, name.lastIndexOf('.'));
        assertThat(parent).as("%s needs a layer in architecture.md", name).isNotEqualTo(BROKER);
        return listedAs(parent, listed);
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

    @Test
    void timeThreadsAndChanceComeThroughPorts() {
        noClasses()
                .that(not(ADAPTERS))
                .should()
                .accessTargetWhere(DescribedPredicate.<JavaAccess<?>>describe(
                        "is one of " + BANNED_CALLS,
                        access -> BANNED_CALLS.contains(access.getTargetOwner().getName() + "."
                                + access.getTarget().getName())))
                .check(PRODUCT);
    }

    /** A budget must not be divided by the loops, and no thread may see a clock jump before it is checked. So all loops share these. */
    @Test
    void stateNeedsNoLocks() {
        noMethods()
                .that()
                .areDeclaredInClassesThat(not(ADAPTERS.or(named("io.flotilla.raft.pacing.IntakeBudget"))
                        .or(named("io.flotilla.broker.net.ConnectionSlots"))
                        .or(named("io.flotilla.broker.clock.ClusterClock"))))
                .should()
                .haveModifier(JavaModifier.SYNCHRONIZED)
                .check(PRODUCT);
    }

    // What the byte code does not show.

    private record Source(Path path, String text) {}

    private static List<Source> readSources() {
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
        return SOURCES.stream()
                .filter(source -> compiled.matcher(source.text()).find())
                .map(source -> source.path().toString())
                .toList();
    }

    @Test
    void everyPackageSaysWhatLivesInIt() {
        assertThat(SOURCES)
                .isNotEmpty()
                .allSatisfy(source -> assertThat(source.path().resolveSibling("package-info.java"))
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
