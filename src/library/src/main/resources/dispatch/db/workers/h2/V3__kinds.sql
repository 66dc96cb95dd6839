-- The kinds that each cluster has had, by which a start recognizes a renamed bean
CREATE TABLE IF NOT EXISTS dispatch_kinds (
    cluster_name VARCHAR_CASESENSITIVE NOT NULL,
    kind VARCHAR_CASESENSITIVE NOT NULL,
    state_class VARCHAR_CASESENSITIVE NOT NULL, -- its simple name
    state_fields VARCHAR_CASESENSITIVE, -- separated by blanks; null unless the state is a record with components
    PRIMARY KEY (cluster_name, kind)
);
