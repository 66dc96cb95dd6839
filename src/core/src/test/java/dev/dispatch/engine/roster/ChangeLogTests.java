package dev.dispatch.engine.roster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ChangeLogTests {
    @Test
    void workerIsUnsavedUntilItsLastChangeIsSaved() {
        ChangeLog log = new ChangeLog(0);
        log.add("Ada", null, 3);
        assertThat(log.unsaved()).accepts("Ada").rejects("Bob");
        log.add("Bob", null, 3);
        log.add("Ada", null, 3);
        log.add("Eve", null, 3);

        log.markSaved(2, false);
        assertThat(log.unsaved()).accepts("Ada", "Eve").rejects("Bob");
        log.markSaved(3, false);
        assertThat(log.unsaved()).accepts("Eve").rejects("Ada", "Bob");
    }
}
