package dev.dispatch.center.superhero.page.history;

import java.util.List;

/**
 * The figures of the cluster at one moment.
 *
 * @param second since the epoch
 * @param heroes the {@linkplain HeroCount#total total}
 * @param samples one for each center, with the heroes and turns of its card
 */
public record Reading(long second, long heroes, List<Sample> samples) {}
