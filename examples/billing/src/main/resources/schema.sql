CREATE TABLE IF NOT EXISTS deliveries (
    id UUID PRIMARY KEY,
    payment TEXT NOT NULL,
    customer TEXT NOT NULL,
    cents BIGINT NOT NULL CHECK (cents > 0)
);

CREATE TABLE IF NOT EXISTS invoices (
    id VARCHAR(36) PRIMARY KEY,
    customer TEXT NOT NULL,
    period_start TIMESTAMP WITH TIME ZONE NOT NULL,
    cents BIGINT NOT NULL
);

CREATE TABLE IF NOT EXISTS reports (
    due_at TIMESTAMP WITH TIME ZONE PRIMARY KEY,
    invoiced_cents BIGINT NOT NULL
);
