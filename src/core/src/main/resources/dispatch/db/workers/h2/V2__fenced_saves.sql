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
