-- The latest worker of each name. Times are milliseconds since 1970 in UTC
CREATE TABLE dispatch_workers (
    kind TEXT NOT NULL,
    roster INTEGER NOT NULL,
    name TEXT NOT NULL,
    state TEXT NOT NULL, -- JSON
    enlisted_at INTEGER NOT NULL,
    turn INTEGER NOT NULL,
    next_turn_at INTEGER,
    last_turn_at INTEGER,
    took_millis INTEGER NOT NULL,
    version INTEGER NOT NULL,
    paused INTEGER NOT NULL,
    failures INTEGER NOT NULL,
    failed_turn_at INTEGER,
    failing_since INTEGER,
    failed_at INTEGER,
    failure TEXT,
    ended_at INTEGER,
    PRIMARY KEY (kind, roster, name)
) STRICT, WITHOUT ROWID;
