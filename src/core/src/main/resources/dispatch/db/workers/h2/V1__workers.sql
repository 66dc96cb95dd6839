-- VARCHAR would ignore the case of names in a database with IGNORECASE=TRUE
-- The script can run again after an interruption. Times are milliseconds since 1970 in UTC

-- The latest worker of each name
CREATE TABLE IF NOT EXISTS dispatch_workers (
    kind VARCHAR_CASESENSITIVE NOT NULL,
    roster INTEGER NOT NULL,
    name VARCHAR_CASESENSITIVE NOT NULL,
    state VARCHAR_CASESENSITIVE NOT NULL, -- JSON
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
    failure VARCHAR_CASESENSITIVE,
    ended_at BIGINT,
    schedule BIGINT DEFAULT 0 NOT NULL, -- a fingerprint, or 0 if it is unknown
    planned_at BIGINT, -- the time that this schedule gave
    edit INTEGER DEFAULT 0 NOT NULL, -- part of the id of a turn
    exact_state VARCHAR_CASESENSITIVE, -- the original, if state has substitutes for characters or numbers
    PRIMARY KEY (kind, roster, name)
);

-- The cluster that first used these tables. Another one is warned
CREATE TABLE IF NOT EXISTS dispatch_cluster (
    id INTEGER NOT NULL PRIMARY KEY CHECK (id = 1),
    name VARCHAR_CASESENSITIVE NOT NULL
);

-- Changes that transactions of the application have committed. A row is deleted when dispatch_workers has its effect
CREATE TABLE IF NOT EXISTS dispatch_outbox (
    id BIGINT GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
    kind VARCHAR_CASESENSITIVE NOT NULL,
    roster INTEGER NOT NULL,
    name VARCHAR_CASESENSITIVE NOT NULL,
    operation VARCHAR_CASESENSITIVE NOT NULL, -- ENLIST, PUT, RUN or TERMINATE
    created_at BIGINT NOT NULL,
    state VARCHAR_CASESENSITIVE, -- JSON
    next_turn_at BIGINT NOT NULL, -- of a new worker
    schedule BIGINT NOT NULL,
    trace VARCHAR_CASESENSITIVE,
    UNIQUE (name, kind, id) -- for its index: CREATE INDEX fails if two instances start together
);
