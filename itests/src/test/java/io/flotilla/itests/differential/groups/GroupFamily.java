package io.flotilla.itests.differential.groups;

import io.flotilla.itests.differential.client.Client;
import io.flotilla.itests.differential.client.Family;
import io.flotilla.itests.differential.client.StepKind;
import io.flotilla.itests.differential.groups.Group.Kind;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The steps of one type of group, with those that work on any group. */
public final class GroupFamily implements Family {
    private final Kind type;
    private final List<StepKind> kinds;

    private GroupFamily(Kind type, List<StepKind> own) {
        this.type = type;
        this.kinds = Stream.of(own, AdminSteps.kinds(type), OffsetSteps.kinds(type))
                .flatMap(List::stream)
                .toList();
    }

    public static Family classic() {
        return new GroupFamily(Kind.CLASSIC, ClassicSteps.kinds());
    }

    public static Family consumer() {
        return new GroupFamily(Kind.CONSUMER, ConsumerSteps.kinds());
    }

    public static Family share() {
        return new GroupFamily(Kind.SHARE, ShareSteps.kinds());
    }

    public static Family streams() {
        return new GroupFamily(Kind.STREAMS, StreamsSteps.kinds());
    }

    @Override
    public String name() {
        return type.name().toLowerCase(Locale.ROOT);
    }

    @Override
    public List<StepKind> kinds() {
        return kinds;
    }

    @Override
    public void cleanUp(Client client) {
        Groups.of(client).removeAll();
    }
}
