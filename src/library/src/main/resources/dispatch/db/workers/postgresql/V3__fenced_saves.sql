-- How far each roster is saved. A save changes its row by compare-and-set, in one transaction with the workers
CREATE TABLE IF NOT EXISTS dispatch_marks (
    kind TEXT COLLATE "C" NOT NULL,
    roster INTEGER NOT NULL,
    changes BIGINT NOT NULL, -- their number
    hash BIGINT NOT NULL, -- chained over the changes
    PRIMARY KEY (kind, roster)
);

-- The members that each instance sees, while they differ from the member list
CREATE TABLE IF NOT EXISTS dispatch_views (
    process TEXT NOT NULL PRIMARY KEY,
    epoch BIGINT NOT NULL,
    members TEXT NOT NULL -- processes, separated by blanks
);

-- Waiting messages and dead letters. Types, keys, traces and failures escape backslashes, NUL and unpaired surrogates
CREATE TABLE IF NOT EXISTS dispatch_messages (
    id TEXT COLLATE "C" NOT NULL,
    kind TEXT COLLATE "C" NOT NULL,
    roster INTEGER NOT NULL,
    arrival BIGINT NOT NULL, -- orders the messages of a roster
    name TEXT COLLATE "C" NOT NULL,
    status TEXT NOT NULL, -- WAITING, CREATING (waits, and has created its worker) or DEAD
    message_type TEXT NOT NULL,
    body TEXT NOT NULL, -- JSON
    idempotency_key TEXT,
    sent_at BIGINT NOT NULL,
    trace TEXT,
    due_at BIGINT NOT NULL, -- of the next attempt, or when the message became a dead letter
    failures INTEGER NOT NULL,
    failing_since BIGINT,
    failure TEXT,
    PRIMARY KEY (id)
);
CREATE INDEX IF NOT EXISTS dispatch_messages_roster ON dispatch_messages (kind, roster, arrival);

-- The idempotency keys of handled messages
CREATE TABLE IF NOT EXISTS dispatch_keys (
    digest TEXT COLLATE "C" NOT NULL, -- SHA-256 of the name and the key
    kind TEXT COLLATE "C" NOT NULL,
    name TEXT COLLATE "C" NOT NULL,
    idempotency_key TEXT NOT NULL,
    expires_at BIGINT NOT NULL,
    PRIMARY KEY (digest, kind)
);
CREATE INDEX IF NOT EXISTS dispatch_keys_expiry ON dispatch_keys (expires_at);
