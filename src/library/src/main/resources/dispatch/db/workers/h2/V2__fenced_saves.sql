-- How far each roster is saved. A save changes its row by compare-and-set, in one transaction with the workers
CREATE TABLE IF NOT EXISTS dispatch_marks (
    kind VARCHAR_CASESENSITIVE NOT NULL,
    roster INTEGER NOT NULL,
    changes BIGINT NOT NULL, -- their number
    hash BIGINT NOT NULL, -- chained over the changes
    PRIMARY KEY (kind, roster)
);

-- The members that each instance sees, while they differ from the member list
CREATE TABLE IF NOT EXISTS dispatch_views (
    process VARCHAR_CASESENSITIVE NOT NULL PRIMARY KEY,
    epoch BIGINT NOT NULL,
    members VARCHAR_CASESENSITIVE NOT NULL -- processes, separated by blanks
);

-- Waiting messages and dead letters. Types, keys, traces and failures escape backslashes, NUL and unpaired surrogates
CREATE TABLE IF NOT EXISTS dispatch_messages (
    id VARCHAR_CASESENSITIVE NOT NULL,
    kind VARCHAR_CASESENSITIVE NOT NULL,
    roster INTEGER NOT NULL,
    arrival BIGINT NOT NULL, -- orders the messages of a roster
    name VARCHAR_CASESENSITIVE NOT NULL,
    status VARCHAR_CASESENSITIVE NOT NULL, -- WAITING, CREATING (waits, and has created its worker) or DEAD
    message_type VARCHAR_CASESENSITIVE NOT NULL,
    body VARCHAR_CASESENSITIVE NOT NULL, -- JSON
    idempotency_key VARCHAR_CASESENSITIVE,
    sent_at BIGINT NOT NULL,
    trace VARCHAR_CASESENSITIVE,
    due_at BIGINT NOT NULL, -- of the next attempt, or when the message became a dead letter
    failures INTEGER NOT NULL,
    failing_since BIGINT,
    failure VARCHAR_CASESENSITIVE,
    PRIMARY KEY (id),
    UNIQUE (kind, roster, arrival, id) -- for its index: CREATE INDEX fails if two instances start together
);

-- The idempotency keys of handled messages
CREATE TABLE IF NOT EXISTS dispatch_keys (
    digest VARCHAR_CASESENSITIVE NOT NULL, -- SHA-256 of the name and the key
    kind VARCHAR_CASESENSITIVE NOT NULL,
    name VARCHAR_CASESENSITIVE NOT NULL,
    idempotency_key VARCHAR_CASESENSITIVE NOT NULL,
    expires_at BIGINT NOT NULL,
    PRIMARY KEY (digest, kind),
    UNIQUE (expires_at, digest, kind) -- for its index: CREATE INDEX fails if two instances start together
);
