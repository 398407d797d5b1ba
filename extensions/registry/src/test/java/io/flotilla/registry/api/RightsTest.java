package io.flotilla.registry.api;

import static io.flotilla.broker.security.acl.Operation.ALTER_CONFIGS;
import static io.flotilla.broker.security.acl.Operation.DELETE;
import static io.flotilla.broker.security.acl.Operation.DESCRIBE;
import static io.flotilla.broker.security.acl.Operation.READ;
import static io.flotilla.broker.security.acl.Operation.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.security.Groups;
import io.flotilla.broker.security.Principal;
import io.flotilla.broker.security.acl.Acl;
import io.flotilla.broker.security.acl.Acls;
import io.flotilla.broker.security.acl.Authorizer;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.Permissions;
import io.flotilla.broker.security.acl.Requester;
import io.flotilla.broker.security.acl.ResourcePattern;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.registry.rules.Capacity;
import io.flotilla.registry.rules.ParsedSchemas;
import io.flotilla.registry.state.Content;
import io.flotilla.registry.state.Edit;
import io.flotilla.registry.state.Reference;
import io.flotilla.registry.state.RegistryState;
import io.flotilla.registry.state.StateBuilder;
import io.flotilla.registry.state.Subject;
import io.flotilla.registry.state.Version;
import io.flotilla.registry.state.VersionKey;
import io.flotilla.schemas.model.SchemaLimits;
import io.flotilla.wire.message.DescribeBrokerStatusResponse.RegistryLimit;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What one user may see and change, by its ACLs and the schemas. */
class RightsTest {
    private static final Principal USER = Principal.user("billing");

    private final ParsedSchemas parsed = new ParsedSchemas(SchemaLimits.DEFAULT);
    private final List<String> audited = new ArrayList<>();
    private RegistryState state = RegistryState.EMPTY;
    private Acls acls = Acls.NONE;
    private boolean allowsUnprotected;

    @Test
    void referencesOpenExactlyTheVersionsThatAReadableSchemaNeeds() {
        VersionKey currency = add("common/currency", "Currency");
        VersionKey money = add("common/money", "Money", currency);
        VersionKey laterMoney = add("common/money", "Money2");
        VersionKey plan = add("plan", "Plan", money);
        add("orders-value", "Order", money);
        assertThat(readable(currency, money, laterMoney, plan)).isEmpty();

        acl("orders", READ, true);
        assertThat(readable(currency, money, laterMoney, plan)).containsExactly(currency, money);
        assertThat(rights().mayRead(state, money.subject())).isFalse();
        assertThat(rights().mayWrite(state, money.subject(), () -> List.of("Money")))
                .isFalse();
        rights().requireRead(state, currency);
        assertThat(audited).isEmpty();
        assertThatThrownBy(() -> rights().requireRead(state, laterMoney)).hasMessageContaining("common/money");
        assertThat(audited).containsExactly("DESCRIBE common/money");
    }

    @Test
    void aDenialClosesAReferenceAndWhatOnlyItRefersTo() {
        VersionKey currency = add("currency", "Currency");
        VersionKey money = add("money", "Money", currency);
        VersionKey order = add("orders-value", "Order", money);
        acl("orders", READ, true);
        acl("money", DESCRIBE, false);
        assertThat(readable(currency, money, order)).containsExactly(order);

        add("orders-key", "Key", currency);
        assertThat(readable(currency, money)).containsExactly(currency);
    }

    @Test
    void aCycleFromAnOutsideRegistryEndsTheSearch() {
        VersionKey first = add("a", "A", new VersionKey(Subject.parse("b"), 1));
        assertThat(readable(first, add("b", "B", first))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "sales.orders-shop.Order,     shop.Order,   true",
        ":.eu:sales.orders-Order,     Order,        true",
        "sales.orders-order-placed,   order-placed, true",
        "sales.orders-x,              shop.Order,   false",
        "sales.orders-x-shop.Order,   shop.Order,   false",
        "sales.orders-x-value,        x-value,      false",
        "sales.orders2-shop.Order,    shop.Order,   false",
        "shop.Order,                  shop.Order,   false"
    })
    void aSubjectFollowsATopicIfTheRestOfItsNameIsItsRecordType(String subject, String type, boolean follows) {
        VersionKey version = add(subject, type);
        acl("sales.orders", READ, true);
        assertThat(rights().mayRead(state, version.subject())).isEqualTo(follows);
        assertThat(rights().mayWrite(state, version.subject(), () -> List.of(type)))
                .isFalse();

        acl("sales.orders", WRITE, true);
        assertThat(rights().mayWrite(state, version.subject(), () -> List.of(type)))
                .isEqualTo(follows);
    }

    @Test
    void aTopicsWriterRegistersOnlyTheTypeThatTheSubjectNames() {
        Subject subject = Subject.parse("orders-Order");
        acl("orders", Operation.ALL, true);
        assertThat(rights().mayWrite(state, subject, () -> List.of("Other"))).isFalse();
        assertThat(rights().mayWrite(state, subject, () -> List.of("Other", "Order")))
                .isTrue();
        assertThatThrownBy(() -> rights().require(ALTER_CONFIGS, state, subject))
                .hasMessageContaining("lacks");

        add("orders-Order", "Order");
        rights().require(ALTER_CONFIGS, state, subject);
        rights().require(DELETE, state, subject);
        assertThat(rights().mayWrite(state, subject, () -> List.of("Other"))).isFalse();

        Subject taken = add("orders-x", "Secret").subject();
        assertThat(rights().mayWrite(state, taken, () -> List.of("x"))).isFalse();
    }

    @Test
    void onlyAnAclOnTheTopicOpensASubjectOfItsRecordTypeAndADenialWins() {
        allowsUnprotected = true;
        VersionKey salary = add("payroll-Salary", "Salary");
        assertThat(readable(salary)).hasSize(1);
        acl("payroll-Salary", ALTER_CONFIGS, true);
        assertThat(readable(salary)).isEmpty();
        acl("payroll", READ, true);
        assertThat(readable(salary)).hasSize(1);
        acl("payroll-Salary", DESCRIBE, false);
        assertThat(readable(salary)).isEmpty();
    }

    @Test
    void aLimitIsReportedFrom80PercentAndItsLargestSubjectOnlyToReaders() {
        Capacity capacity = new Capacity(5, 1 << 20);
        add("events-value", "A");
        add("events-value", "B");
        add("wide-value", "W".repeat(1_000));
        assertThat(limits(capacity)).isEmpty();

        add("events-value", "C");
        assertThat(limits(capacity))
                .containsExactly(new RegistryLimit("schema.registry.max.schemas", "versions", 4, 5, "", 3));
        acl("events", DESCRIBE, true);
        acl("wide", DESCRIBE, true);
        assertThat(limits(new Capacity(5, 1_200)))
                .extracting(RegistryLimit::largestSubject)
                .containsExactly("events-value", "wide-value");
    }

    private List<RegistryLimit> limits(Capacity capacity) {
        return new LimitReport(() -> state, capacity, parsed, Runnable::run)
                .nearlyReached(USER, rights().permissions())
                .join();
    }

    private List<VersionKey> readable(VersionKey... versions) {
        return Stream.of(versions)
                .filter(version -> rights().mayRead(state, version))
                .toList();
    }

    private Rights rights() {
        Permissions permissions = new Permissions(
                new Authorizer(Set.of(), allowsUnprotected, () -> acls),
                new Requester(USER, Groups.NONE, "127.0.0.1"),
                (operation, type, name, group) -> audited.add(operation + " " + name));
        return new Rights(USER, permissions, parsed);
    }

    private void acl(String topic, Operation operation, boolean allows) {
        acls = acls.plus(new Acl(new ResourcePattern(ResourceType.TOPIC, false, topic), USER, "*", operation, allows));
    }

    /** Adds a JSON Schema, because its title may be any text. */
    private VersionKey add(String name, String type, VersionKey... targets) {
        List<Reference> references = Stream.of(targets)
                .map(target ->
                        new Reference(target.subject().name(), target.subject().name(), target.version()))
                .toList();
        Content content = new Content("JSON", "{\"title\":\"" + type + "\"}", references, null, null);
        Subject subject = Subject.parse(name);
        VersionKey key = new VersionKey(subject, state.versions(subject).size() + 1);
        Edit edit = new Edit(state);
        edit.put(new Version(key, state.versionCount() + 1, content.hash(), content, false, 0));
        StateBuilder builder = new StateBuilder(state);
        edit.records().forEach(record -> builder.apply(record.key(), record.value(), 0));
        state = builder.build();
        return key;
    }
}
