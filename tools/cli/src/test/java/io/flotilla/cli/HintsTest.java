package io.flotilla.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.cli.options.Hints;
import io.flotilla.cli.output.HumanWriter;
import io.flotilla.cli.output.Table;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class HintsTest {
    @Test
    void aNameThatLooksLikeACommandStaysAsItIs() {
        CommandLine tree = Flotilla.commandTree();
        List<CommandLine> path = tree.parseArgs("group", "describe", "flotilla topic describe", "--profile", "p")
                .asCommandLineList();
        Hints hints = new Hints(path.get(2).getCommandSpec(), Flotilla::commandTree);
        StringWriter text = new StringWriter();
        PrintWriter out = new HumanWriter(new PrintWriter(text), line -> hints.complete(line, true));
        Table table = new Table("GROUP");
        table.row("flotilla topic list");

        table.print(out);
        out.println("Group: flotilla topic describe");
        out.println("The key 'flotilla topic list' is hot; see `flotilla topic list`");

        assertThat(text.toString().lines())
                .containsExactly(
                        "GROUP",
                        "flotilla topic list",
                        "Group: flotilla topic describe",
                        "The key 'flotilla topic list' is hot; see `flotilla topic list --profile p`");
    }
}
