package io.flotilla.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.console.Console;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/**
 * Every command and every action of the console either has a preview that {@link DeletingActionsTest} exercises, or is listed here as
 * one that deletes and skips no record. A new one fails this test until somebody has decided which it is.
 */
class ActionListTest {
    /** It needs a lost majority, so {@link MetadataRecoveryTest} checks its preview. */
    private static final String RECOVER = "partition recover";

    /** It needs a second cluster, so {@code StandbyTest} checks its preview. */
    private static final String RECOPY = "mirror recopy";

    /** It needs a queue with letters, so {@code TeamLettersTest} checks its preview. */
    private static final String DISCARD = "/group/dead-letters/discard";

    private static final String HARMLESS_COMMANDS = """
            # They only read.
            cluster health, cluster config get, cluster pids, cluster status, broker list, topic verify-remote, topic verify-table
            topic describe, topic explain, topic list, schema list, schema get, schema check, group describe, group explain, group export, group list
            transaction describe, transaction list, client list, client subscription list, partition verify, partition explain, mirror check, mirror verify
            mirror list, mirror status, backup status, backup verify, user list, acl explain, acl list, quota list, export, log dump
            log verify, profile list, profile show, completion, debug bundle, version, help
            # They add records or topics, and commit only the offsets of what they have processed.
            topic create, produce, consume, group redrive, schema register, schema import, mirror create, mirror update, mirror return
            # They overwrite nothing, and refuse without their own option if retention would delete what they restore.
            cluster restore, topic restore, group restore
            # It refuses unless the store is already empty, and then needs --yes.
            backup declare-lost
            # They delete only the topics that they made.
            cluster test, warm-up
            # They remove a replica only once the others have its records.
            cluster rebalance, cluster replicate, broker decommission, broker maintenance, broker empty-dir, partition move
            # They start or stop work. A promotion waits until nothing is missing, and a deleted link leaves its topics.
            start, cluster stop, group resume, mirror pause, mirror resume, mirror promote, mirror delete, mirror end-trial, mirror reopen
            # They change no record and no offset.
            group alter, schema compatibility, schema mode, client subscription create, client subscription delete, user import
            user create, user delete, acl create, acl delete, quota create, quota delete, profile create, profile delete, profile login
            profile logout, profile use
            """;

    private static final String HARMLESS_ROUTES = """
            # They add records, schemas or topics.
            /topics, /topics/{topic}/records, /topics/{topic}/records/{partition}/{offset}/republish
            /group/dead-letters, /schemas, /schemas/check
            # They remove a replica only once the others have its records.
            /rebalance, /topics/{topic}/partitions/{partition}/move, /topics/{topic}/partitions/{partition}/move/cancel
            /brokers/{broker}/maintenance, /brokers/{broker}/decommission, /brokers/{broker}/decommission/cancel
            # They change no record and no offset.
            /group/resume, /brokers/{broker}/loggers, /acls, /acls/delete, /quotas, /quotas/delete, /users, /users/delete
            """;

    @Test
    void everyCommandHasAPreviewOrDeletesNothing() {
        List<String> commands = leaves(Flotilla.commandTree()).toList();
        Set<String> previewed = Stream.concat(DeletingActionsTest.commandLines(), Stream.of(RECOVER, RECOPY))
                .map(line -> commands.stream()
                        .filter(command -> (line + " ").startsWith(command + " "))
                        .findFirst()
                        .orElseThrow())
                .collect(Collectors.toSet());
        assertThat(commands.stream().filter(command -> !previewed.contains(command)))
                .as("the commands without a preview")
                .containsExactlyInAnyOrderElementsOf(items(HARMLESS_COMMANDS));
    }

    @Test
    void everyActionOfTheConsoleHasAPreviewOrDeletesNothing() {
        List<String> previewed = Stream.concat(
                        DeletingActionsTest.forms().map(DeletingActionsTest.Form::route), Stream.of(DISCARD))
                .toList();
        assertThat(Console.actions()).containsAll(previewed);
        assertThat(Console.actions().stream().filter(route -> !previewed.contains(route)))
                .as("the routes without a preview")
                .containsExactlyInAnyOrderElementsOf(items(HARMLESS_ROUTES));
    }

    static Stream<String> leaves(CommandLine command) {
        return command.getSubcommands().isEmpty()
                ? Stream.of(command.getCommandSpec().qualifiedName().replaceFirst("^flotilla ", ""))
                : command.getSubcommands().values().stream().distinct().flatMap(ActionListTest::leaves);
    }

    static List<String> items(String list) {
        return list.lines()
                .filter(line -> !line.startsWith("#"))
                .flatMap(line -> Stream.of(line.split(", ", -1)))
                .toList();
    }
}
