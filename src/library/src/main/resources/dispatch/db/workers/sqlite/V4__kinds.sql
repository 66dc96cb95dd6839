-- The kinds that each cluster has had, by which a start recognizes a renamed bean
CREATE TABLE IF NOT EXISTS dispatch_kinds (
    cluster_name TEXT NOT NULL,
    kind TEXT NOT NULL,
    state_class TEXT NOT NULL, -- its simple name
    state_fields TEXT, -- separated by blanks; null unless the state is a record with components
    PRIMARY KEY (cluster_name, kind)
) STRICT;
