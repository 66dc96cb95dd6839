CREATE TABLE IF NOT EXISTS carts (id BIGINT PRIMARY KEY, ordered BOOLEAN NOT NULL DEFAULT FALSE);

-- due_at is in milliseconds since 1970. alarm is the name of the row's worker, or NULL while it has none
CREATE TABLE IF NOT EXISTS far_reminders (
    id BIGINT PRIMARY KEY,
    recipient VARCHAR(64) NOT NULL,
    text VARCHAR(1000) NOT NULL,
    due_at BIGINT NOT NULL,
    alarm VARCHAR(36)
);
CREATE INDEX IF NOT EXISTS far_reminders_by_alarm ON far_reminders (alarm, due_at);
