-- How far each roster is saved. A save changes its row by compare-and-set, in one transaction with the workers
CREATE TABLE IF NOT EXISTS dispatch_marks (
    kind TEXT NOT NULL,
    roster INTEGER NOT NULL,
    changes INTEGER NOT NULL, -- their number
    hash INTEGER NOT NULL, -- chained over the changes
    PRIMARY KEY (kind, roster)
) STRICT, WITHOUT ROWID;

-- The members that each instance sees, while they differ from the member list
CREATE TABLE IF NOT EXISTS dispatch_views (
    process TEXT NOT NULL PRIMARY KEY,
    epoch INTEGER NOT NULL,
    members TEXT NOT NULL -- processes, separated by blanks
) STRICT;

-- Waiting messages and dead letters. Types, keys, traces and failures escape backslashes, NUL and unpaired surrogates
CREATE TABLE IF NOT EXISTS dispatch_messages (
    id TEXT NOT NULL,
    kind TEXT NOT NULL,
    roster INTEGER NOT NULL,
    arrival INTEGER NOT NULL, -- orders the messages of a roster
    name TEXT NOT NULL,
    status TEXT NOT NULL, -- WAITING, CREATING (waits, and has created its worker) or DEAD
    message_type TEXT NOT NULL,
    body TEXT NOT NULL, -- JSON
    idempotency_key TEXT,
    sent_at INTEGER NOT NULL,
    trace TEXT,
    due_at INTEGER NOT NULL, -- of the next attempt, or when the message became a dead letter
    failures INTEGER NOT NULL,
    failing_since INTEGER,
    failure TEXT,
    PRIMARY KEY (id)
) STRICT;
CREATE INDEX IF NOT EXISTS dispatch_messages_roster ON dispatch_messages (kind, roster, arrival);

-- The idempotency keys of handled messages
CREATE TABLE IF NOT EXISTS dispatch_keys (
    digest TEXT NOT NULL, -- SHA-256 of the name and the key
    kind TEXT NOT NULL,
    name TEXT NOT NULL,
    idempotency_key TEXT NOT NULL,
    expires_at INTEGER NOT NULL,
    PRIMARY KEY (digest, kind)
) STRICT, WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS dispatch_keys_expiry ON dispatch_keys (expires_at);
