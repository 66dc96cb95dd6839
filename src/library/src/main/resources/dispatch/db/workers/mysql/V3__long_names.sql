-- Makes room for names of 255 characters. The script can run again after an interruption

-- An index has at most 3,072 bytes, and each character counts as 4. So kind, which has at most 64 characters, must
-- shrink where it shares an index with name. That copies the table
ALTER TABLE dispatch_outbox MODIFY kind VARCHAR(255) NOT NULL, MODIFY name VARCHAR(255) NOT NULL;
ALTER TABLE dispatch_workers MODIFY kind VARCHAR(255) NOT NULL, MODIFY name VARCHAR(255) NOT NULL;

ALTER TABLE dispatch_messages MODIFY name VARCHAR(255) NOT NULL;
ALTER TABLE dispatch_keys MODIFY name VARCHAR(255) NOT NULL;
