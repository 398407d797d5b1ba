package io.flotilla.itests.differential.client;

import java.util.List;

/** Kinds of steps that build on each other's state. A sequence draws from a few families, so that its states grow deep. */
public interface Family {
    /** One word, for {@code -Dflotilla.differential.families}. */
    String name();

    List<StepKind> kinds();

    /** Removes what the steps left on the broker, with {@link Client#quietly}. Topics and ACLs are removed afterwards anyway. */
    default void cleanUp(Client client) {}
}
