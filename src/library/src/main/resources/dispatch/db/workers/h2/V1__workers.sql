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
    term BIGINT DEFAULT 0 NOT NULL, -- of the cluster at the last change
    exact_state VARCHAR_CASESENSITIVE, -- the original, if state has substitutes for characters or numbers
    finished INTEGER, -- 1 if a turn has finished the worker, 0 if it was terminated
    cause BIGINT DEFAULT 0 NOT NULL, -- a fingerprint that groups failures, or 0 if it is unknown
    attempts VARCHAR_CASESENSITIVE, -- the last ones, one in each line
    stamp BIGINT DEFAULT 0 NOT NULL, -- tells whether the three columns above belong to the others
    PRIMARY KEY (kind, roster, name),
    UNIQUE (kind, ended_at, name, roster) -- for its index, as in dispatch_outbox
);

-- Which instances of a cluster decide who acts. Epoch and voters change only together, by compare-and-set
CREATE TABLE IF NOT EXISTS dispatch_cluster (
    name VARCHAR_CASESENSITIVE NOT NULL PRIMARY KEY,
    epoch BIGINT NOT NULL,
    voters VARCHAR_CASESENSITIVE NOT NULL, -- processes, separated by blanks
    secret VARCHAR_CASESENSITIVE -- of the TLS between instances. If it is null, the next start makes one
);

-- The running instances. Times are those of the database
CREATE TABLE IF NOT EXISTS dispatch_instances (
    process VARCHAR_CASESENSITIVE NOT NULL PRIMARY KEY,
    cluster_name VARCHAR_CASESENSITIVE NOT NULL,
    kinds VARCHAR_CASESENSITIVE NOT NULL, -- one in each line
    host VARCHAR_CASESENSITIVE NOT NULL,
    pid_namespace VARCHAR_CASESENSITIVE,
    pid BIGINT NOT NULL,
    address VARCHAR_CASESENSITIVE, -- null until it listens
    port INTEGER NOT NULL,
    started_at BIGINT NOT NULL,
    seen_at BIGINT NOT NULL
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
