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
