package io.flotilla.broker.config.properties;

import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.config.read.Section;
import io.flotilla.broker.config.read.ValueType;
import io.flotilla.broker.security.Principal;
import java.util.Arrays;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** The properties of ACLs and of the audit log. */
@NullMarked
public final class AuthorizerProperties {
    /** The one value of {@code authorizer.class.name}. It is only compared: no class is loaded. */
    public static final String STANDARD = "org.apache.kafka.metadata.authorizer.StandardAuthorizer";

    static final Section SECTION = new Section();

    public static final Property<String> AUTHORIZER = SECTION.oneOf("authorizer.class.name", STANDARD)
            .emptyIsUnset()
            .doc(
                    "Turns ACLs on. Flotilla decides as this class of Kafka does, and loads no class. Unset: every client may do everything.");

    public static final Property<String> SUPER_USERS = SECTION.parsed(
                    "super.users",
                    ValueType.STRING,
                    "principals such as User:admin or Group:ops, separated by semicolons",
                    AuthorizerProperties::checkPrincipals)
            .doc("The principals that may do everything, whatever the ACLs say. Brokers need no entry.");

    public static final Property<Boolean> ALLOW_UNPROTECTED = SECTION.bool("allow.everyone.if.no.acl.found")
            .byDefault("false")
            .doc("Whether every client may use a resource that no ACL covers. If false, only super users may.");

    public static final Property<String> AUDIT_FILE = SECTION.text("audit.log.file")
            .doc(
                    "The file for the audit log. Unset: audit.jsonl in the first log directory if ACLs are on, and no audit log otherwise.");

    private AuthorizerProperties() {}

    private static String checkPrincipals(String text) {
        principals(text);
        return text;
    }

    public static Set<Principal> principals(String text) {
        return Arrays.stream(text.split(";", -1))
                .map(String::trim)
                .filter(item -> !item.isEmpty())
                .map(Principal::parse)
                .collect(Collectors.toSet());
    }
}
