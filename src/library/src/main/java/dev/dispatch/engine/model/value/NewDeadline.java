package dev.dispatch.engine.model.value;

import dev.dispatch.engine.model.value.WorkerEntry.Deadline;

/**
 * The deadline that a worker gets because a deploy has changed its schedule.
 *
 * @param revision the {@link WorkerEntry#revision} from which the deadline was computed
 */
public record NewDeadline(String name, long revision, Deadline next) {}
