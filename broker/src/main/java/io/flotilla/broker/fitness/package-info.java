/**
 * Decides whether this broker is fit to lead, and learns the same of its peers. Each {@link io.flotilla.broker.fitness.FitnessCheck}
 * observes one kind of problem, {@link io.flotilla.broker.fitness.HoldDown} turns the observations into a steady verdict, and the rest
 * of the broker reads {@link io.flotilla.broker.fitness.Fitness}. This package moves no leadership.
 */
@NullMarked
package io.flotilla.broker.fitness;

import org.jspecify.annotations.NullMarked;
