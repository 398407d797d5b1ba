package io.flotilla.broker.controller;

import io.flotilla.broker.config.AuthorizerConfig;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.listeners.ClientLogins;
import io.flotilla.broker.config.properties.AuthorizerProperties;
import io.flotilla.broker.controller.rules.Refusal;
import io.flotilla.broker.metadata.security.ScramUsers;
import io.flotilla.broker.security.Principal;
import io.flotilla.broker.security.acl.Acl;
import io.flotilla.broker.security.acl.AclFilter;
import io.flotilla.broker.security.acl.Acls;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.wire.frame.ErrorCode;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps one administrator: someone who can log in and has ALTER on the cluster, and so can repair every other user and right. It judges
 * by this broker's listeners and super users. Brokers cannot list the names of certificates, tickets and tokens, so every name that
 * such a login may give counts. Made for one request.
 */
@NullMarked
final class Administrators {
    private static final String ANY_HOST = "*";
    private static final Principal EVERY_USER = Principal.user("*");

    private record Holder(Principal principal, String host) {}

    private final BrokerConfig config;
    private final Acls acls;
    private final ScramUsers users;

    /** Takes the ACLs and the users from before the request. */
    Administrators(BrokerConfig config, Acls acls, ScramUsers users) {
        this.config = config;
        this.acls = acls;
        this.users = users;
    }

    /** Throws a {@link Refusal} if there is an administrator now, and would be none with these ACLs and users. */
    void requireOne(Acls nextAcls, ScramUsers nextUsers) {
        if (AuthorizerConfig.isOn(config) && !exist(nextAcls, nextUsers) && exist(acls, users)) {
            throw new Refusal(
                    ErrorCode.POLICY_VIOLATION,
                    "This would leave no administrator who can log in. First give another user ALTER on the cluster. To"
                            + " shut out a leaked password, run `flotilla user create USER --replace --connections close`");
        }
    }

    private boolean exist(Acls rights, ScramUsers passwords) {
        ClientLogins logins = new ClientLogins(config.listeners());
        Predicate<Principal> logsIn = principal -> logsIn(principal, logins, passwords);
        if (AuthorizerConfig.superUsers(config).stream().anyMatch(logsIn)) {
            return true;
        }
        List<Acl> onCluster = rights.select(AclFilter.covering(ResourceType.CLUSTER, ResourceType.CLUSTER_NAME));
        Set<Holder> denied = holders(onCluster, false);
        Set<Holder> allowed = onCluster.isEmpty() && config.get(AuthorizerProperties.ALLOW_UNPROTECTED)
                ? Set.of(new Holder(EVERY_USER, ANY_HOST))
                : holders(onCluster, true);
        return allowed.stream().anyMatch(holder -> {
            Predicate<Principal> admitted = principal -> !denied.contains(new Holder(principal, ANY_HOST))
                    && !denied.contains(new Holder(principal, holder.host));
            if (!admitted.test(EVERY_USER)) {
                return false;
            } else if (!holder.principal.equals(EVERY_USER)) {
                return admitted.and(logsIn).test(holder.principal);
            }
            return logins.haveUnlistedUsers()
                    || passwords.byName().keySet().stream().map(Principal::user).anyMatch(admitted.and(logsIn));
        });
    }

    private static Set<Holder> holders(List<Acl> onCluster, boolean allows) {
        return onCluster.stream()
                .filter(acl -> acl.allows() == allows)
                .filter(acl -> acl.operation() == Operation.ALTER || acl.operation() == Operation.ALL)
                .map(acl -> new Holder(acl.principal(), acl.host()))
                .collect(Collectors.toSet());
    }

    private boolean logsIn(Principal principal, ClientLogins logins, ScramUsers passwords) {
        if (!principal.isUser()) {
            return principal.isGroup() && AuthorizerConfig.readsGroups(config);
        }
        String name = principal.name();
        return logins.takeStored(mechanism -> passwords.has(name, mechanism))
                || logins.mayGive(name, !users.credentials(name).isEmpty());
    }
}
