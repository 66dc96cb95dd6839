-- Each column is optional, so that a version that knows only V1 can still write

-- A fingerprint of the worker's schedule; 0 if it is unknown
ALTER TABLE dispatch_workers ADD COLUMN IF NOT EXISTS schedule BIGINT NOT NULL DEFAULT 0;
-- The time that this schedule gave; null if it gave none, or if a turn has chosen next_turn_at
ALTER TABLE dispatch_workers ADD COLUMN IF NOT EXISTS planned_at BIGINT;
-- Part of the id of a turn; changes when a caller changes the state
ALTER TABLE dispatch_workers ADD COLUMN IF NOT EXISTS edit INTEGER NOT NULL DEFAULT 0;
-- The original, if state lacks characters or numbers that PostgreSQL's jsonb refuses
ALTER TABLE dispatch_workers ADD COLUMN IF NOT EXISTS exact_state TEXT;

-- The cluster that first used these tables. Another one is warned
CREATE TABLE IF NOT EXISTS dispatch_cluster (
    id INTEGER PRIMARY KEY CHECK (id = 1),
    name TEXT NOT NULL
);

-- Changes that transactions of the application have committed. A row is deleted when dispatch_workers has its effect
CREATE TABLE IF NOT EXISTS dispatch_outbox (
    id BIGINT GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
    kind TEXT COLLATE "C" NOT NULL,
    roster INTEGER NOT NULL,
    name TEXT COLLATE "C" NOT NULL,
    operation TEXT NOT NULL, -- ENLIST, PUT, RUN or TERMINATE
    created_at BIGINT NOT NULL,
    state TEXT, -- JSON
    next_turn_at BIGINT NOT NULL, -- of a new worker
    schedule BIGINT NOT NULL,
    trace TEXT
);
CREATE INDEX IF NOT EXISTS dispatch_outbox_name ON dispatch_outbox (name, kind, id);
