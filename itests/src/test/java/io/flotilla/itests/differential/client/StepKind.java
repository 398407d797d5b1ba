package io.flotilla.itests.differential.client;

import java.util.function.Consumer;

/**
 * A short script that runs once against each broker. It must work after any other steps or none, since shrinking deletes steps, and must
 * wait until its effects are visible.
 *
 * @param weight how often it is drawn, relative to the other kinds of its family
 * @param writes whether a different answer may leave the brokers in different states
 */
public record StepKind(String name, int weight, boolean writes, Consumer<Client> script) {
    public static StepKind reading(String name, int weight, Consumer<Client> script) {
        return new StepKind(name, weight, false, script);
    }

    public static StepKind writing(String name, int weight, Consumer<Client> script) {
        return new StepKind(name, weight, true, script);
    }
}
