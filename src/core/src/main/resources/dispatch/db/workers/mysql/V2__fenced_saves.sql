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
