package com.example.patterns;

import com.example.patterns.DelayedMessage.Inbox;
import com.example.patterns.DelayedMessage.Note;
import dev.dispatch.worker.Kind;
import dev.dispatch.worker.Recurring;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.Workers;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.util.Assert;
import org.springframework.util.StringUtils;

/**
 * Far reminders: millions wait in a table, and only those of the next hour have a worker, their <em>alarm</em>.
 *
 * <p>The row decides. It names its alarm, and an alarm sends the note only if it can delete a row with its name. So a
 * cancel or a move only changes the row, and the former alarm then does nothing.
 *
 * <p>Needs the table {@code far_reminders} in the database of the store, and a {@link Clock} bean.
 */
@Component
@Kind("alarms")
class FarReminders implements Worker<FarReminders.Alarm> {
    static final int BATCH = 500;

    record Alarm(Instant at) {}

    private record Due(long id, long dueAt) {}

    private record Content(String recipient, String text) {}

    private final JdbcClient jdbc;
    private final Workers<Alarm> alarms;
    private final Workers<Inbox> inboxes;
    private final Clock clock;

    /** Must be well above the interval of the job, or reminders can be late. */
    private final Duration horizon;

    FarReminders(
            JdbcClient jdbc,
            Workers<Alarm> alarms,
            Workers<Inbox> inboxes,
            Clock clock,
            @Value("${far-reminders.horizon:1h}") Duration horizon) {
        this.jdbc = jdbc;
        this.alarms = alarms;
        this.inboxes = inboxes;
        this.clock = clock;
        this.horizon = horizon;
    }

    /** Returns false if a reminder with this id is waiting. */
    @Transactional
    public boolean add(long id, String user, String text, Instant at) {
        // Checked now, because nobody waits for the error when the note is due
        Assert.isTrue(user.matches("[\\w.@-]{1,64}"), "A user has 1 to 64 of the characters A-Z a-z 0-9 _ . @ -");
        Assert.isTrue(StringUtils.hasText(text) && text.length() <= 1000, "A text has 1 to 1,000 characters");
        String insert =
                "INSERT INTO far_reminders (id, recipient, text, due_at) VALUES (?, ?, ?, ?) ON CONFLICT DO NOTHING";
        boolean added = changesRow(insert, id, user, text, millis(at));
        if (added) {
            setAlarmIfNear(id, millis(at));
        }
        return added;
    }

    /** Returns false if no such reminder is waiting, for example because it is sent. */
    @Transactional
    public boolean move(long id, Instant to) {
        boolean moved = changesRow("UPDATE far_reminders SET due_at = ?, alarm = NULL WHERE id = ?", millis(to), id);
        if (moved) {
            setAlarmIfNear(id, millis(to));
        }
        return moved;
    }

    /** Returns false if no such reminder is waiting, for example because it is sent. */
    @Transactional
    public boolean cancel(long id) {
        return changesRow("DELETE FROM far_reminders WHERE id = ?", id);
    }

    /** The job. Its query has no lower bound, so it also finds the reminders that became due during an outage. */
    @Recurring(name = "set-alarms", every = "${far-reminders.every:10m}")
    @Transactional
    public void setAlarms(Turn turn) {
        String select =
                "SELECT id, due_at FROM far_reminders WHERE alarm IS NULL AND due_at <= ? ORDER BY due_at LIMIT ?";
        List<Due> near =
                jdbc.sql(select).params(endOfHorizon(), BATCH).query(Due.class).list();
        near.forEach(row -> setAlarmIfNear(row.id(), row.dueAt()));
        if (near.size() == BATCH) {
            turn.next(Duration.ZERO); // more may wait, and short transactions hold few locks
        }
    }

    private void setAlarmIfNear(long id, long dueAt) {
        // Never reused, because enlist would skip the name of a former alarm that has not ended yet
        String alarm = UUID.randomUUID().toString();
        // Changes nothing if the reminder was moved or cancelled after the job has read it
        String claim = "UPDATE far_reminders SET alarm = ? WHERE id = ? AND due_at = ? AND alarm IS NULL";
        if (dueAt <= endOfHorizon() && changesRow(claim, alarm, id, dueAt)) {
            alarms.onCommit().enlist(alarm, new Alarm(Instant.ofEpochMilli(dueAt)));
        }
    }

    @Override
    @Transactional
    public Alarm turn(Alarm alarm, Turn turn) {
        if (turn.dueAt().isBefore(alarm.at())) {
            return alarm; // a manual run must not send the note early
        }
        jdbc.sql("DELETE FROM far_reminders WHERE alarm = ? RETURNING recipient, text")
                .param(turn.name())
                .query(Content.class)
                .optional()
                // Not afterTurn: the note must commit with the DELETE, because a repeated turn finds no row
                .ifPresent(row -> inboxes.onCommit().send(row.recipient(), new Note(row.text())));
        turn.finish();
        return alarm;
    }

    @Override
    public Schedule schedule(Alarm alarm) {
        return Schedule.at(alarm.at());
    }

    /** By the clock, because the {@link Turn#dueAt} of the job is long past after an outage. */
    private long endOfHorizon() {
        return clock.instant().plus(horizon).toEpochMilli();
    }

    private boolean changesRow(String sql, Object... parameters) {
        return jdbc.sql(sql).params(parameters).update() == 1;
    }

    /** Rounds up, so that no note is early. */
    private static long millis(Instant time) {
        Assert.isTrue(Math.abs(time.getEpochSecond()) < Long.MAX_VALUE / 1000, "The time is out of range");
        return time.plusNanos(999_999).toEpochMilli();
    }
}
