-- Each column is optional, so that a version that knows only V1 can still write

-- A fingerprint of the worker's schedule; 0 if it is unknown
ALTER TABLE dispatch_workers ADD COLUMN schedule INTEGER NOT NULL DEFAULT 0;
-- The time that this schedule gave; null if it gave none, or if a turn has chosen next_turn_at
ALTER TABLE dispatch_workers ADD COLUMN planned_at INTEGER;
-- Part of the id of a turn; changes when a caller changes the state
ALTER TABLE dispatch_workers ADD COLUMN edit INTEGER NOT NULL DEFAULT 0;
-- The term of the cluster at the last change, which decides a merge
ALTER TABLE dispatch_workers ADD COLUMN term INTEGER NOT NULL DEFAULT 0;
-- The original, if state lacks characters or numbers that PostgreSQL's jsonb refuses
ALTER TABLE dispatch_workers ADD COLUMN exact_state TEXT;
-- 1 if a turn has finished the worker, 0 if it was terminated; null if it lives, or if this is unknown
ALTER TABLE dispatch_workers ADD COLUMN finished INTEGER;
-- A fingerprint that groups failures; 0 if it is unknown
ALTER TABLE dispatch_workers ADD COLUMN cause INTEGER NOT NULL DEFAULT 0;
-- The last attempts, one in each line
ALTER TABLE dispatch_workers ADD COLUMN attempts TEXT;
-- Tells whether a version that knows only V1 has changed the row since the three columns above were written
ALTER TABLE dispatch_workers ADD COLUMN stamp INTEGER NOT NULL DEFAULT 0;

CREATE INDEX IF NOT EXISTS dispatch_workers_ended ON dispatch_workers (kind, ended_at, name) WHERE ended_at IS NOT NULL;

-- Which instances of a cluster decide who acts. Epoch and voters change only together, by compare-and-set
CREATE TABLE IF NOT EXISTS dispatch_cluster (
    name TEXT NOT NULL PRIMARY KEY,
    epoch INTEGER NOT NULL,
    voters TEXT NOT NULL, -- processes, separated by blanks
    secret TEXT -- of the TLS between instances. If it is null, the next start makes one
) STRICT;

-- The running instances. Times are those of the database
CREATE TABLE IF NOT EXISTS dispatch_instances (
    process TEXT NOT NULL PRIMARY KEY,
    cluster_name TEXT NOT NULL,
    kinds TEXT NOT NULL, -- one in each line
    host TEXT NOT NULL,
    pid_namespace TEXT,
    pid INTEGER NOT NULL,
    address TEXT, -- null until it listens
    port INTEGER NOT NULL,
    started_at INTEGER NOT NULL,
    seen_at INTEGER NOT NULL
) STRICT;

-- Changes that transactions of the application have committed. A row is deleted when dispatch_workers has its effect
CREATE TABLE IF NOT EXISTS dispatch_outbox (
    id INTEGER PRIMARY KEY AUTOINCREMENT,
    kind TEXT NOT NULL,
    roster INTEGER NOT NULL,
    name TEXT NOT NULL,
    operation TEXT NOT NULL, -- ENLIST, PUT, RUN or TERMINATE
    created_at INTEGER NOT NULL,
    state TEXT, -- JSON
    next_turn_at INTEGER NOT NULL, -- of a new worker
    schedule INTEGER NOT NULL,
    trace TEXT
) STRICT;
CREATE INDEX IF NOT EXISTS dispatch_outbox_name ON dispatch_outbox (name, kind, id);
