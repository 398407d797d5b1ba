package io.flotilla.broker.mirror.link;

import io.flotilla.broker.config.properties.AuthorizerProperties;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.metadata.mirror.MirrorStage;
import io.flotilla.broker.metadata.mirror.MirroredAcls;
import io.flotilla.broker.security.acl.Acl;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.wire.text.ShellWords;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** One round's work on ACLs. It also tells which new mirrors would lack the protection that the source gives their topics. */
final class AclSync {
    private final Round round;
    private final LinkServices services;

    /** The source's protective ACLs that this cluster lacks after {@link #run}; null while they are unknown. */
    private @Nullable List<Acl> missing;

    AclSync(Round round) {
        this.round = round;
        this.services = round.services();
    }

    /** Never fails: existing mirrors keep following their source. */
    CompletableFuture<Void> run() {
        if (!round.link().acls()) {
            missing = List.of();
            return Futures.done();
        }
        return round.source()
                .acls(services.groupsCount())
                .thenCompose(this::follow)
                .exceptionally(failure -> {
                    round.notices().add(Notices.Kind.ACL, "*", Notices.explain(failure));
                    return null;
                });
    }

    /** Returns why the topic must not get a mirror yet; null if it may. */
    @Nullable
    String obstacle(String topic) {
        if (missing == null) {
            return "it waits until the link can copy the source's ACLs, which may protect it";
        }
        return missing.stream()
                .filter(acl -> MirroredAcls.coversTopic(acl, topic))
                .findFirst()
                .map(acl -> "it waits for the ACL '" + MirroredAcls.describe(acl)
                        + "'; create that here, or update the link with --no-acls")
                .orElse(null);
    }

    private CompletableFuture<Void> follow(MirroredAcls source) {
        source.refused().forEach(this::report);
        return services.run(controller -> controller.mirrorUpdates().followAcls(round.link(), source.copied()))
                .thenAccept(skipped -> {
                    skipped.forEach(this::report);
                    source.ignored().forEach(this::report);
                    // One round copies only so many ACLs, and no frozen ones.
                    var local = services.image().acls().all();
                    missing = source.copied().stream()
                            .filter(acl -> protects(acl) && !local.contains(acl))
                            .toList();
                    compare(source, missing, local);
                });
    }

    /** Names the ACLs in which the mirrors differ from their source. A link removes only what it has added, so it cannot correct them. */
    private void compare(MirroredAcls source, List<Acl> lacking, Collection<Acl> local) {
        NavigableSet<String> mirrors = round.followed().entrySet().stream()
                .filter(entry -> entry.getValue().stage() == MirrorStage.MIRRORING)
                .map(Map.Entry::getKey)
                .collect(Collectors.toCollection(TreeSet::new));
        Set<String> refused =
                source.refused().stream().map(MirroredAcls.Skipped::acl).collect(Collectors.toSet());
        for (Acl acl : lacking) {
            if (!acl.allows() && MirroredAcls.coversAny(acl, mirrors)) {
                add(Hazards.Kind.MISSING_DENIAL, acl, "protects a topic at the source, but not its mirror", "create");
            }
        }
        for (Acl acl : local) {
            if (MirroredAcls.coversAny(acl, mirrors)
                    && !source.copied().contains(acl)
                    && !refused.contains(MirroredAcls.describe(acl))) {
                add(Hazards.Kind.EXTRA_ACL, acl, "applies to a mirror, but the source lacks it", "delete");
            }
        }
    }

    private void add(Hazards.Kind kind, Acl acl, String problem, String verb) {
        String name = MirroredAcls.describe(acl);
        String options = String.join(
                " ",
                ShellWords.option("--principal", acl.principal().toString()),
                ShellWords.option("--topic", acl.pattern().name())
                        + (acl.pattern().prefixed() ? " --prefixed" : ""),
                "--operation " + acl.operation() + (acl.allows() ? "" : " --deny"),
                ShellWords.option("--host", acl.host()));
        round.hazards()
                .add(
                        kind,
                        name,
                        "the ACL '%s' %s; unless you want that, run `flotilla acl %s %s`"
                                .formatted(name, problem, verb, options));
    }

    /** A mirror refuses writes anyway. Where a topic without ACLs is open to everyone, an allowance protects it too. */
    private boolean protects(Acl acl) {
        return acl.allows()
                ? services.config().get(AuthorizerProperties.ALLOW_UNPROTECTED)
                : acl.operation() != Operation.WRITE;
    }

    private void report(MirroredAcls.Skipped acl) {
        round.notices().add(Notices.Kind.ACL, acl.acl(), acl.reason() + "; " + acl.advice());
    }
}
