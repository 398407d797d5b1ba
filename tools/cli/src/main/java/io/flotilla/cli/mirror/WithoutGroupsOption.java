package io.flotilla.cli.mirror;

import io.flotilla.cli.options.CommandException;
import io.flotilla.cli.output.Escapes;
import io.flotilla.client.mirror.MirrorLink;
import io.flotilla.wire.message.DescribeMirrorsResponse.Hazard;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** Keeps a promotion or failover from leaving a group behind, unless the user accepts that. */
final class WithoutGroupsOption {
    @Option(
            names = "--without-groups",
            description = "Go on although the link does not copy a group that reads the topics.")
    private boolean accepted;

    /** Throws {@link CommandException} if opening these mirrors would leave a group without its position. */
    void checkPromotion(MirrorLink link, List<String> topics) {
        check(link, topics, link.groupsLeftBehind(topics));
    }

    /** Also throws for a split group, whose position here may be of any age. A promotion has its own option for those. */
    void checkFailover(MirrorLink link, List<String> topics) {
        check(
                link,
                topics,
                Stream.concat(link.groupsLeftBehind(topics).stream(), link.splitGroupsIn(topics).stream())
                        .toList());
    }

    private void check(MirrorLink link, List<String> topics, List<Hazard> groups) {
        if (accepted || topics.isEmpty()) {
            return;
        }
        List<String> reasons =
                groups.stream().map(group -> Escapes.line(group.message())).toList();
        if (!reasons.isEmpty()) {
            throw refusal(String.join("\n", reasons));
        } else if (link.mayLeaveUnknownGroups()) {
            throw refusal("link " + link.name() + " cannot tell whether it leaves a group behind, because it "
                    + (link.paused()
                            ? "is paused"
                            : "has not read its source since this cluster's metadata leader changed"));
        }
    }

    private static CommandException refusal(String reason) {
        return new CommandException(reason
                + "\nNothing was changed. If such groups may skip or repeat records here, add --without-groups.");
    }
}
