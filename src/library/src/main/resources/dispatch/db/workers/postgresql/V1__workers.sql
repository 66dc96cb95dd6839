-- The latest worker of each name. Times are milliseconds since 1970 in UTC
CREATE TABLE dispatch_workers (
    kind TEXT COLLATE "C" NOT NULL,
    roster INTEGER NOT NULL,
    name TEXT COLLATE "C" NOT NULL,
    state TEXT NOT NULL, -- JSON
    enlisted_at BIGINT NOT NULL,
    turn INTEGER NOT NULL,
    next_turn_at BIGINT,
    last_turn_at BIGINT,
    took_millis INTEGER NOT NULL,
    version BIGINT NOT NULL,
    paused INTEGER NOT NULL,
    failures INTEGER NOT NULL,
    failed_turn_at BIGINT,
    failing_since BIGINT,
    failed_at BIGINT,
    failure TEXT,
    ended_at BIGINT,
    PRIMARY KEY (kind, roster, name)
);
