package io.flotilla.broker.security.acl;

import static io.flotilla.broker.security.acl.ResourceType.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.security.Groups;
import io.flotilla.broker.security.Principal;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Compares the indexes of {@link Acls} with plain scans, and counts the ACLs that they read. */
class AclIndexTest {
    private static final byte ANY = 1;
    private static final List<String> PRINCIPALS =
            List.of("User:a", "User:a:b", "User:", "User:*", "Group:a", "Group:b", "User-:a", ":");
    private static final List<String> HOSTS = List.of("*", "*", "127.0.0.1", "127.0.0.2", "127.0.0.0/8", "");
    private static final List<Operation> OPERATIONS =
            List.of(Operation.ALL, Operation.READ, Operation.WRITE, Operation.DESCRIBE);

    @Test
    void aFilterSelectsWhatAScanSelects() {
        int selected = 0;
        for (int seed = 0; seed < 50; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            Acls acls = randomAcls(random, 1 << random.nextInt(10));
            for (int i = 0; i < 200; i++) {
                AclFilter filter = randomFilter(random);
                List<Acl> expected = acls.all().stream().filter(filter::matches).toList();

                assertThat(acls.select(filter)).as("seed %d: %s", seed, filter).isEqualTo(expected);
                List<Acl> limited = acls.select(filter, 3);
                assertThat(limited).hasSize(Math.min(3, expected.size())).allMatch(expected::contains);
                selected += expected.isEmpty() ? 0 : 1;
            }
        }
        assertThat(selected).as("filters that select something").isGreaterThan(1_000);
    }

    @Test
    void allowsAnyDecidesAsAScanDoes() {
        int allowed = 0;
        int seeds = 1_000;
        for (int seed = 0; seed < seeds; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            Acls acls = randomAcls(random, 1 << random.nextInt(3, 8));
            Groups groups = Groups.of(List.of("a", "b").subList(0, random.nextInt(3)));
            Requester requester = new Requester(Principal.user("a"), groups, "127.0.0.1");
            Operation operation = pick(random, OPERATIONS);
            AclSearch search = new AclSearch(requester, operation);

            boolean actual = acls.allowsAny(TOPIC, operation, search.principals(), false, search::applies);

            assertThat(actual).as("seed %d", seed).isEqualTo(scanAllowsAny(acls, requester, operation));
            allowed += actual ? 1 : 0;
        }
        assertThat(allowed).as("both outcomes are common").isBetween(seeds / 4, seeds * 3 / 4);
    }

    private static boolean scanAllowsAny(Acls acls, Requester requester, Operation operation) {
        List<Acl> own = acls.all().stream()
                .filter(acl ->
                        acl.pattern().type() == TOPIC && acl.decides(new ClientHost(requester.address()), operation))
                .filter(acl -> acl.principal().equals(requester.principal())
                        || acl.principal().equals(Principal.user("*"))
                        || requester.groups().principals().contains(acl.principal()))
                .toList();
        List<ResourcePattern> denied =
                own.stream().filter(acl -> !acl.allows()).map(Acl::pattern).toList();
        return denied.stream().noneMatch(ResourcePattern::isWildcard)
                && own.stream()
                        .filter(Acl::allows)
                        .map(Acl::pattern)
                        .anyMatch(allowed -> allowed.isWildcard()
                                || denied.stream()
                                        .noneMatch(denial -> denial.equals(allowed)
                                                || (denial.prefixed() && denial.covers(allowed.name()))));
    }

    /** Each name, principal and host has hundreds of ACLs, so a lookup by one field that then compares the others would read too many. */
    @Test
    void aFilterReadsOnlyItsMatches() {
        Acls acls = Acls.NONE;
        for (int n = 0; n < 4_000; n++) {
            ResourcePattern pattern = new ResourcePattern(TOPIC, n % 3 == 0, "t" + n % 20);
            Principal principal = Principal.user("u" + n / 20 % 20);
            acls = acls.plus(new Acl(pattern, principal, "10.0.0." + n / 400, OPERATIONS.get(n % 7 % 4), n % 11 > 0));
        }
        SplittableRandom random = new SplittableRandom(0);
        for (int named = 0; named < 8; named++) {
            for (int i = 0; i < 20; i++) {
                AclFilter filter = new AclFilter(
                        (byte) random.nextInt(1, 4),
                        (named & 1) == 0 ? null : "t12",
                        (byte) random.nextInt(1, 5),
                        (named & 2) == 0 ? null : "User:u7",
                        (named & 4) == 0 ? null : "10.0.0.5",
                        (byte) random.nextInt(1, 6),
                        (byte) random.nextInt(1, 4));
                List<Acl> read = new ArrayList<>();

                acls.anyMatch(filter, acl -> !read.add(acl));

                assertThat(read).as("%s", filter).allMatch(filter::matches).doesNotHaveDuplicates();
                assertThat(read.size())
                        .isEqualTo(acls.all().stream().filter(filter::matches).count());
            }
        }
    }

    @Test
    void allowsAnyReadsOnlyTheCallersAclsAndStopsAtTheFirstAllowance() {
        Acls acls = Acls.NONE;
        for (int n = 0; n < 500; n++) {
            ResourcePattern pattern = new ResourcePattern(TOPIC, n % 2 == 0, "t" + n);
            acls = acls.plus(new Acl(pattern, Principal.user("writer"), "*", Operation.WRITE, true))
                    .plus(new Acl(pattern, Principal.user("reader"), "*", Operation.READ, true))
                    .plus(new Acl(
                            new ResourcePattern(TOPIC, true, "t"),
                            Principal.user("u" + n),
                            "*",
                            Operation.WRITE,
                            false));
        }
        for (String user : List.of("writer", "reader", "stranger")) {
            List<Acl> read = new ArrayList<>();

            boolean allowed = acls.allowsAny(TOPIC, Operation.WRITE, List.of(Principal.user(user)), false, read::add);

            assertThat(allowed).isEqualTo(user.equals("writer"));
            assertThat(read).hasSize(allowed ? 1 : 0);
        }
    }

    /** Also adds ACLs twice, and removes absent ones. */
    private static Acls randomAcls(SplittableRandom random, int count) {
        List<Acl> drawn =
                IntStream.range(0, count).mapToObj(n -> randomAcl(random)).toList();
        Acls acls = Acls.NONE;
        for (int step = 0; step < 2 * count; step++) {
            acls = random.nextInt(3) == 0 ? acls.minus(pick(random, drawn)) : acls.plus(pick(random, drawn));
        }
        return acls;
    }

    private static Acl randomAcl(SplittableRandom random) {
        ResourceType type = random.nextInt(4) == 0 ? ResourceType.GROUP : TOPIC;
        return new Acl(
                new ResourcePattern(type, random.nextBoolean(), name(random, 1)),
                Principal.parse(pick(random, PRINCIPALS)),
                pick(random, HOSTS),
                pick(random, OPERATIONS),
                random.nextInt(3) > 0);
    }

    private static AclFilter randomFilter(SplittableRandom random) {
        String principal = random.nextInt(10) == 0 ? "User" : pick(random, PRINCIPALS);
        return new AclFilter(
                (byte) random.nextInt(1, 4),
                random.nextBoolean() ? null : name(random, 0),
                (byte) random.nextInt(1, 5),
                random.nextBoolean() ? null : principal,
                random.nextBoolean() ? null : pick(random, HOSTS),
                random.nextBoolean() ? ANY : pick(random, OPERATIONS).code(),
                random.nextBoolean() ? ANY : (byte) random.nextInt(2, 4));
    }

    private static String name(SplittableRandom random, int minLength) {
        StringBuilder name = new StringBuilder();
        for (int length = random.nextInt(minLength, 4); length > 0; length--) {
            name.append("aab*".charAt(random.nextInt(4)));
        }
        return name.toString();
    }

    private static <T> T pick(SplittableRandom random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
