-- The collation tells apart names that differ in case, accents or trailing blanks
-- The script can run again after an interruption. Times are milliseconds since 1970 in UTC

-- The latest worker of each name
CREATE TABLE IF NOT EXISTS dispatch_workers (
    kind VARCHAR(512) NOT NULL,
    roster INTEGER NOT NULL,
    name VARCHAR(128) NOT NULL,
    state LONGTEXT NOT NULL, -- JSON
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
    failure LONGTEXT,
    ended_at BIGINT,
    schedule BIGINT DEFAULT 0 NOT NULL, -- a fingerprint, or 0 if it is unknown
    planned_at BIGINT, -- the time that this schedule gave
    edit INTEGER DEFAULT 0 NOT NULL, -- part of the id of a turn
    term BIGINT DEFAULT 0 NOT NULL, -- of the cluster at the last change
    exact_state LONGTEXT, -- the original, if state has substitutes for characters or numbers
    finished INTEGER, -- 1 if a turn has finished the worker, 0 if it was terminated
    cause BIGINT DEFAULT 0 NOT NULL, -- a fingerprint that groups failures, or 0 if it is unknown
    attempts LONGTEXT, -- the last ones, one in each line
    stamp BIGINT DEFAULT 0 NOT NULL, -- tells whether the three columns above belong to the others
    PRIMARY KEY (kind, roster, name),
    INDEX dispatch_workers_ended (kind, ended_at, name)
) ENGINE = InnoDB ROW_FORMAT = DYNAMIC CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin;

-- Which instances of a cluster decide who acts. Epoch and voters change only together, by compare-and-set
CREATE TABLE IF NOT EXISTS dispatch_cluster (
    name VARCHAR(512) NOT NULL PRIMARY KEY,
    epoch BIGINT NOT NULL,
    voters LONGTEXT NOT NULL, -- processes, separated by blanks
    secret LONGTEXT -- of the TLS between instances. If it is null, the next start makes one
) ENGINE = InnoDB ROW_FORMAT = DYNAMIC CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin;

-- The running instances. Times are those of the database
CREATE TABLE IF NOT EXISTS dispatch_instances (
    process VARCHAR(512) NOT NULL PRIMARY KEY,
    cluster_name LONGTEXT NOT NULL,
    kinds LONGTEXT NOT NULL, -- one in each line
    host LONGTEXT NOT NULL,
    pid_namespace LONGTEXT,
    pid BIGINT NOT NULL,
    address LONGTEXT, -- null until it listens
    port INTEGER NOT NULL,
    started_at BIGINT NOT NULL,
    seen_at BIGINT NOT NULL
) ENGINE = InnoDB ROW_FORMAT = DYNAMIC CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin;

-- Changes that transactions of the application have committed. A row is deleted when dispatch_workers has its effect
CREATE TABLE IF NOT EXISTS dispatch_outbox (
    id BIGINT NOT NULL AUTO_INCREMENT PRIMARY KEY,
    kind VARCHAR(512) NOT NULL,
    roster INTEGER NOT NULL,
    name VARCHAR(128) NOT NULL,
    operation VARCHAR(16) NOT NULL, -- ENLIST, PUT, RUN or TERMINATE
    created_at BIGINT NOT NULL,
    state LONGTEXT, -- JSON
    next_turn_at BIGINT NOT NULL, -- of a new worker
    schedule BIGINT NOT NULL,
    trace LONGTEXT,
    INDEX dispatch_outbox_name (name, kind, id)
) ENGINE = InnoDB ROW_FORMAT = DYNAMIC CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin;
