package io.flotilla.cli;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.cli.TeamTable.Row;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A new command fails this test until {@code team-commands.txt} says what it does for a team. {@link TeamCommandsTest} runs the table. */
class TeamTableTest {
    private static final String LOCAL_COMMANDS = """
            start, cluster start, cluster stop, cluster status, cluster pids, log dump, log verify, warm-up, completion, version, help
            profile create, profile delete, profile list, profile login, profile logout, profile show, profile use
            """;

    @Test
    void theTableHasEveryRemoteCommand() throws IOException {
        List<Row> rows = TeamTable.rows();
        assertThat(ActionListTest.leaves(Flotilla.commandTree())
                        .filter(command ->
                                rows.stream().noneMatch(row -> (row.template() + " ").startsWith(command + " "))))
                .as("the commands that team-commands.txt lacks")
                .containsExactlyInAnyOrderElementsOf(ActionListTest.items(LOCAL_COMMANDS));
    }

    @Test
    void aCommandThatNamesAResourceRunsOnBothTeams() throws IOException {
        TeamTable.rows().stream()
                .collect(groupingBy(Row::template, mapping(Row::owner, toList())))
                .forEach((command, owners) -> assertThat(owners)
                        .as(command)
                        .isEqualTo(command.contains("@") ? List.of("billing", "sales") : List.of("sales")));
    }
}
