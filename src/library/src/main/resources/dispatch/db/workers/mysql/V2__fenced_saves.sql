-- How far each roster is saved. A save changes its row by compare-and-set, in one transaction with the workers
CREATE TABLE IF NOT EXISTS dispatch_marks (
    kind VARCHAR(512) NOT NULL,
    roster INTEGER NOT NULL,
    changes BIGINT NOT NULL, -- their number
    hash BIGINT NOT NULL, -- chained over the changes
    PRIMARY KEY (kind, roster)
) ENGINE = InnoDB ROW_FORMAT = DYNAMIC CHARACTER SET utf8mb4 COLLATE utf8mb4_0900_bin;

-- The members that each instance sees, while they differ from the member list
CREATE TABLE IF NOT EXISTS dispatch_views (
    process VARCHAR(512) NOT NULL PRIMARY KEY,
    epoch BIGINT NOT NULL,
    members LONGTEXT NOT NULL -- processes, separated by blanks
) ENGINE = InnoDB ROW_FORMAT = DYNAMIC CHARACTER SET utf8mb4 COLLATE utf8mb4_0900_bin;

-- Waiting messages and dead letters. Types, keys, traces and failures escape backslashes, NUL and unpaired surrogates
CREATE TABLE IF NOT EXISTS dispatch_messages (
    id VARCHAR(36) NOT NULL,
    kind VARCHAR(512) NOT NULL,
    roster INTEGER NOT NULL,
    arrival BIGINT NOT NULL, -- orders the messages of a roster
    name VARCHAR(128) NOT NULL,
    status VARCHAR(16) NOT NULL, -- WAITING, CREATING (waits, and has created its worker) or DEAD
    message_type LONGTEXT NOT NULL,
    body LONGTEXT NOT NULL, -- JSON
    idempotency_key LONGTEXT,
    sent_at BIGINT NOT NULL,
    trace LONGTEXT,
    due_at BIGINT NOT NULL, -- of the next attempt, or when the message became a dead letter
    failures INTEGER NOT NULL,
    failing_since BIGINT,
    failure LONGTEXT,
    PRIMARY KEY (id),
    INDEX dispatch_messages_roster (kind, roster, arrival)
) ENGINE = InnoDB ROW_FORMAT = DYNAMIC CHARACTER SET utf8mb4 COLLATE utf8mb4_0900_bin;

-- The idempotency keys of handled messages
CREATE TABLE IF NOT EXISTS dispatch_keys (
    digest VARCHAR(43) NOT NULL, -- SHA-256 of the name and the key
    kind VARCHAR(512) NOT NULL,
    name VARCHAR(128) NOT NULL,
    idempotency_key LONGTEXT NOT NULL,
    expires_at BIGINT NOT NULL,
    PRIMARY KEY (digest, kind),
    INDEX dispatch_keys_expiry (expires_at)
) ENGINE = InnoDB ROW_FORMAT = DYNAMIC CHARACTER SET utf8mb4 COLLATE utf8mb4_0900_bin;
