-- The kinds that each cluster has had, by which a start recognizes a renamed bean
CREATE TABLE IF NOT EXISTS dispatch_kinds (
    cluster_name VARCHAR(512) NOT NULL,
    kind VARCHAR(255) NOT NULL,
    state_class LONGTEXT NOT NULL, -- its simple name
    state_fields LONGTEXT, -- separated by blanks; null unless the state is a record with components
    PRIMARY KEY (cluster_name, kind)
) ENGINE = InnoDB ROW_FORMAT = DYNAMIC CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin;
