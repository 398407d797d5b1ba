package io.flotilla.cli.mirror;

import io.flotilla.cli.options.CommandException;
import io.flotilla.cli.output.Escapes;
import io.flotilla.client.mirror.MirrorLink;
import java.util.List;
import picocli.CommandLine.Option;

/** Keeps a promotion or failover from leaving a group behind, unless the user accepts that. */
final class WithoutGroupsOption {
    @Option(
            names = "--without-groups",
            description = "Go on although the link does not copy a group that reads the topics.")
    private boolean accepted;

    /** Throws {@link CommandException} if opening these mirrors would leave a group without its position. */
    void check(MirrorLink link, List<String> topics) {
        if (accepted || topics.isEmpty()) {
            return;
        }
        List<String> reasons = link.groupsLeftBehind(topics).stream()
                .map(group -> Escapes.line(group.message()))
                .toList();
        if (!reasons.isEmpty()) {
            throw refusal(String.join("\n", reasons));
        } else if (link.mayLeaveUnknownGroups()) {
            throw refusal("link " + link.name()
                    + " does not copy all groups, and cannot tell now whether others read these topics");
        }
    }

    private static CommandException refusal(String reason) {
        return new CommandException(
                reason + "\nNothing was changed. If no such group must continue here, add --without-groups.");
    }
}
