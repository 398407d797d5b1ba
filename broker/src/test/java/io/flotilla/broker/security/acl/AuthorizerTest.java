package io.flotilla.broker.security.acl;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.security.Groups;
import io.flotilla.broker.security.Principal;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.internals.PluginMetricsImpl;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.metadata.authorizer.StandardAcl;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.junit.jupiter.api.Test;

/** Our decisions against Kafka's StandardAuthorizer on random ACLs, and the mistakes that Kafka once made. */
class AuthorizerTest {
    private static final Principal ALICE = Principal.user("alice");
    private static final Principal ROOT = Principal.user("root");
    private static final List<Principal> PRINCIPALS =
            List.of(ALICE, Principal.user("bob"), Principal.user("*"), new Principal("Group", "alice"), ROOT);
    private static final List<String> ADDRESSES =
            List.of("127.0.0.1", "127.0.0.2", "0:0:0:0:0:0:0:1", "2001:db8:0:0:0:0:0:7");
    private static final List<String> HOSTS =
            List.of("*", "*", "127.0.0.1", "127.0.0.2", "localhost", "::1", "::ffff:127.0.0.2", "2001:DB8::0007");
    private static final List<ResourceType> TYPES = List.of(ResourceType.TOPIC, ResourceType.TOPIC, ResourceType.GROUP);
    private static final List<Operation> OPERATIONS = List.of(Operation.values());

    private Acls acls = Acls.NONE;

    @Test
    void namesWhoCouldReadACopyButNotTheOriginal() {
        Authorizer open = new Authorizer(Set.of(), true, () -> acls);
        Authorizer closed = new Authorizer(Set.of(), false, () -> acls);
        assertThat(open.furtherReader("orders", "rescued")).isNull();

        addReadAcl("orders", ALICE, true);
        assertThat(open.furtherReader("orders", "rescued")).isEqualTo("everyone");
        assertThat(open.furtherReader("orders", "orders-rescued")).isNull();
        assertThat(closed.furtherReader("orders", "rescued")).isNull();

        addReadAcl("public", Principal.user("bob"), true);
        assertThat(closed.furtherReader("orders", "public-orders")).isEqualTo("User:bob");
        addReadAcl("orders-secret", ALICE, false);
        assertThat(closed.furtherReader("orders-secret", "orders-rescued")).isEqualTo("User:alice");
    }

    private void addReadAcl(String prefix, Principal principal, boolean allows) {
        acls = acls.plus(
                new Acl(new ResourcePattern(ResourceType.TOPIC, true, prefix), principal, "*", Operation.READ, allows));
    }

    @Test
    void decidesAndFiltersAsKafkaDoes() throws IOException {
        int allowed = 0;
        int seeds = 150;
        int questions = 50;
        for (int seed = 0; seed < seeds; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            boolean open = random.nextBoolean();
            try (Metrics metrics = new Metrics();
                    StandardAuthorizer kafka = new StandardAuthorizer()) {
                kafka.configure(Map.of("super.users", ROOT.toString(), "allow.everyone.if.no.acl.found", open));
                kafka.withPluginMetrics(new PluginMetricsImpl(metrics, Map.of()));
                kafka.completeInitialLoad();
                drawAcls(random, kafka);
                Authorizer ours = new Authorizer(Set.of(ROOT), open, () -> acls);
                for (int i = 0; i < questions; i++) {
                    allowed += compareDecision(random, kafka, ours, seed) ? 1 : 0;
                }
                for (int i = 0; i < 10; i++) {
                    compareFilter(random, seed);
                }
            }
        }
        assertThat(allowed).as("both outcomes are common").isBetween(seeds * questions / 4, seeds * questions * 3 / 4);
    }

    private void drawAcls(SplittableRandom random, StandardAuthorizer kafka) throws IOException {
        acls = Acls.NONE;
        Set<Acl> present = new TreeSet<>();
        for (int step = 1, steps = 1 << random.nextInt(9); step <= steps; step++) {
            Acl acl = new Acl(
                    new ResourcePattern(pick(random, TYPES), random.nextBoolean(), name(random)),
                    pick(random, PRINCIPALS),
                    random.nextInt(3) == 0 ? range(random) : pick(random, HOSTS),
                    random.nextInt(4) == 0 ? Operation.ALL : pick(random, OPERATIONS),
                    random.nextInt(4) > 0);
            present.add(acl);
            acls = acls.plus(acl);
            if (random.nextInt(4) == 0) {
                Acl removed = pick(random, List.copyOf(present));
                present.remove(removed);
                acls = acls.minus(removed);
            }
        }
        Set<Acl> spelledOut = new TreeSet<>();
        for (Acl acl : present) {
            for (String host : spellOut(acl.host())) {
                spelledOut.add(new Acl(acl.pattern(), acl.principal(), host, acl.operation(), acl.allows()));
            }
        }
        int id = 0;
        for (Acl acl : spelledOut) {
            kafka.addAcl(new Uuid(1, id++), toKafka(acl));
        }
    }

    /** Half of the lengths are near the end, where the addresses differ. */
    private static String range(SplittableRandom random) {
        String address = pick(random, ADDRESSES);
        int bits = address.contains(":") ? 128 : 32;
        return address + "/" + (bits - random.nextInt(random.nextBoolean() ? 4 : bits + 1));
    }

    /** Kafka compares single addresses as text, so it also gets each client that a host stands for. */
    private static List<String> spellOut(String host) throws IOException {
        List<String> hosts = new ArrayList<>(List.of(host));
        if (!host.equals("*") && !host.equals("localhost")) {
            String[] parts = host.split("/", -1);
            String network = binary(parts[0]);
            String prefix = parts.length == 1 ? network : network.substring(0, Integer.parseInt(parts[1]));
            for (String address : ADDRESSES) {
                if (binary(address).length() == network.length()
                        && binary(address).startsWith(prefix)) {
                    hosts.add(address);
                }
            }
        }
        return hosts;
    }

    private static String binary(String address) throws IOException {
        byte[] bytes = InetAddress.getByName(address).getAddress();
        return new BigInteger(1, bytes).setBit(8 * bytes.length).toString(2).substring(1);
    }

    private boolean compareDecision(SplittableRandom random, StandardAuthorizer kafka, Authorizer ours, int seed)
            throws IOException {
        // Kafka fails on a user named *.
        Principal principal = pick(
                random,
                PRINCIPALS.stream().filter(each -> !each.name().equals("*")).toList());
        String address = pick(random, ADDRESSES);
        Operation operation = pick(random, OPERATIONS.subList(1, OPERATIONS.size()));
        ResourceType type = pick(random, TYPES);
        // Kafka skips wildcard ACLs for longer names that start with *; we do not.
        String name = name(random).replaceFirst("^\\*.+", "*");
        RequestContext context = new RequestContext(
                new RequestHeader(ApiKeys.METADATA, (short) 1, "", 0),
                "",
                InetAddress.getByName(address),
                new KafkaPrincipal(principal.type(), principal.name()),
                null,
                null,
                null,
                false);
        AclOperation asked = AclOperation.fromCode(operation.code());
        Action action = new Action(
                asked,
                new org.apache.kafka.common.resource.ResourcePattern(toKafka(type.code()), name, PatternType.LITERAL),
                1,
                false,
                false);
        Object[] question = {seed, principal, address, operation, type, name};

        Requester requester = new Requester(principal, Groups.NONE, address);
        boolean allowed = ours.decide(requester, operation, type, name).allowed();
        assertThat(allowed)
                .as("seed %d: %s from %s, %s on %s %s", question)
                .isEqualTo(kafka.authorize(context, List.of(action)).get(0) == AuthorizationResult.ALLOWED);
        // Brokers ask this only about writes.
        assertThat(ours.allowsAny(requester, Operation.WRITE, type))
                .as("seed %d: %s from %s, any write", question)
                .isEqualTo(kafka.authorizeByResourceType(context, AclOperation.WRITE, toKafka(type.code()))
                        == AuthorizationResult.ALLOWED);
        return allowed;
    }

    private void compareFilter(SplittableRandom random, int seed) {
        AclFilter ours = new AclFilter(
                (byte) random.nextInt(1, 4),
                random.nextBoolean() ? null : name(random),
                (byte) random.nextInt(1, 5),
                random.nextBoolean() ? null : pick(random, PRINCIPALS).toString(),
                random.nextBoolean() ? null : pick(random, HOSTS),
                (byte) random.nextInt(1, 4),
                (byte) random.nextInt(1, 4));
        AclBindingFilter kafka = new AclBindingFilter(
                new ResourcePatternFilter(
                        toKafka(ours.resourceType()), ours.name(), PatternType.fromCode(ours.patternType())),
                new AccessControlEntryFilter(
                        ours.principal(),
                        ours.host(),
                        AclOperation.fromCode(ours.operation()),
                        AclPermissionType.fromCode(ours.permissionType())));
        assertThat(acls.all().stream()
                        .filter(acl ->
                                ours.matches(acl) != kafka.matches(toKafka(acl).toBinding()))
                        .toList())
                .as("seed %d: %s", seed, ours)
                .isEmpty();
    }

    @Test
    void aMemberIsTreatedAsAUserWithAllAclsOfTheirGroups() {
        List<String> names = List.of("alice", "*", "admins", "/sales/admins", "/ops/admins", "Admins");
        for (int seed = 0; seed < 2_000; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            List<String> own =
                    names.stream().filter(name -> random.nextBoolean()).toList();
            Acls ofGroups = Acls.NONE;
            Acls ofUser = Acls.NONE;
            for (int i = random.nextInt(40); i > 0; i--) {
                ResourcePattern pattern = new ResourcePattern(ResourceType.TOPIC, random.nextBoolean(), name(random));
                Principal named =
                        random.nextInt(5) == 0 ? pick(random, PRINCIPALS) : Principal.group(pick(random, names));
                Acl acl = new Acl(pattern, named, pick(random, HOSTS), Operation.WRITE, random.nextInt(3) > 0);
                ofGroups = ofGroups.plus(acl);
                ofUser = ofUser.plus(
                        named.isGroup() && own.contains(named.name())
                                ? new Acl(pattern, ALICE, acl.host(), Operation.WRITE, acl.allows())
                                : acl);
            }
            String topic = name(random);
            assertThat(writes(ofGroups, Groups.of(own), topic))
                    .as("seed %d", seed)
                    .isEqualTo(writes(ofUser, Groups.NONE, topic));
        }
    }

    /** Whether Alice may write to the topic, and to any. */
    private static List<Boolean> writes(Acls acls, Groups groups, String topic) {
        Authorizer authorizer = new Authorizer(Set.of(), false, () -> acls);
        Requester alice = new Requester(ALICE, groups, "127.0.0.1");
        return List.of(
                authorizer
                        .decide(alice, Operation.WRITE, ResourceType.TOPIC, topic)
                        .allowed(),
                authorizer.allowsAny(alice, Operation.WRITE, ResourceType.TOPIC));
    }

    /** KAFKA-14265 and KAFKA-7702. */
    @Test
    void aLongerPrefixDoesNotHideOneOfASingleLetter() {
        add(true, "f", "*", Operation.READ, true);
        add(true, "fooa", "*", Operation.READ, false);
        assertThat(allows(false, Operation.READ, "foobar")).isTrue();
        assertThat(allows(false, Operation.READ, "fooar")).isFalse();
    }

    /** KAFKA-13697. */
    @Test
    void allCoversEveryOperationAndADenialImpliesNoOther() {
        add(false, "t", "*", Operation.ALL, true);
        add(false, "t", "*", Operation.READ, false);
        assertThat(OPERATIONS)
                .filteredOn(operation -> !allows(false, operation, "t"))
                .containsExactly(Operation.READ);
    }

    /** KAFKA-13698. */
    @Test
    void hostsMatchByAddressAndNotByName() {
        add(false, "name", "localhost", Operation.READ, true);
        add(false, "address", "127.0.0.1", Operation.READ, true);
        assertThat(allows(false, Operation.READ, "name")).isFalse();
        assertThat(allows(false, Operation.READ, "address")).isTrue();
    }

    /** KAFKA-14435. */
    @Test
    void anyAclOnAResourceEndsTheAllowanceForEveryone() {
        add(false, "t", "127.0.0.9", Operation.WRITE, true);
        assertThat(allows(true, Operation.READ, "t")).isFalse();
        assertThat(allows(true, Operation.READ, "other")).isTrue();
    }

    @Test
    void aWildcardDenialCoversANameThatStartsWithAStar() {
        add(false, "*", "*", Operation.READ, false);
        assertThat(allows(true, Operation.READ, "*t")).isFalse();
    }

    @Test
    void beforeLoadingOnlyBrokersAndSuperUsersAreAllowed() {
        Authorizer loading = new Authorizer(Set.of(ROOT), true, () -> null);
        assertThat(List.of(ALICE, ROOT, Principal.BROKER, Principal.user(Principal.BROKER.toString())))
                .filteredOn(principal -> loading.decide(
                                new Requester(principal, Groups.NONE, "127.0.0.1"),
                                Operation.READ,
                                ResourceType.TOPIC,
                                "t")
                        .allowed())
                .containsExactly(ROOT, Principal.BROKER);
    }

    private void add(boolean prefixed, String name, String host, Operation operation, boolean allows) {
        acls = acls.plus(
                new Acl(new ResourcePattern(ResourceType.TOPIC, prefixed, name), ALICE, host, operation, allows));
    }

    private boolean allows(boolean open, Operation operation, String topic) {
        return new Authorizer(Set.of(), open, () -> acls)
                .decide(new Requester(ALICE, Groups.NONE, "127.0.0.1"), operation, ResourceType.TOPIC, topic)
                .allowed();
    }

    /** Short names from few letters, so that prefixes overlap. */
    private static String name(SplittableRandom random) {
        return random.ints(random.nextInt(1, 5), 0, 7)
                .mapToObj(i -> "aaabbb*".substring(i, i + 1))
                .collect(Collectors.joining());
    }

    private static <T> T pick(SplittableRandom random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static org.apache.kafka.common.resource.ResourceType toKafka(byte resourceType) {
        return org.apache.kafka.common.resource.ResourceType.fromCode(resourceType);
    }

    private static StandardAcl toKafka(Acl acl) {
        return new StandardAcl(
                toKafka(acl.pattern().type().code()),
                acl.pattern().name(),
                PatternType.fromCode(acl.pattern().patternType()),
                acl.principal().toString(),
                acl.host(),
                AclOperation.fromCode(acl.operation().code()),
                AclPermissionType.fromCode(acl.permissionType()));
    }
}
