package dev.dispatch.center.operations.workarounds;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class UnreadLogTests {
    private static final Logger LOGGER = (Logger) LoggerFactory.getLogger(UnreadLogTests.class);

    @Test
    void entriesAreKeptThenDroppedAndCountedUntilSomebodyReads() {
        CompletableFuture<Void> reader = new CompletableFuture<>();
        List<String> read = new CopyOnWriteArrayList<>();
        AppenderBase<ILoggingEvent> console = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                reader.join();
                read.add(event.getFormattedMessage());
            }
        };
        console.setContext(LOGGER.getLoggerContext());
        console.start();
        UnreadLog log = new UnreadLog(console);
        log.doAppend(entry("first"));
        await().until(() -> log.getNumberOfElementsInQueue() == 0);

        for (int i = 1; i <= 1_010; i++) {
            log.doAppend(entry("entry " + i));
        }
        reader.complete(null);
        await().until(() -> read.size() == 1_001);
        log.doAppend(entry("last"));

        await().until(() -> read.size() == 1_003);
        assertThat(read)
                .contains("entry 1000")
                .endsWith("Dropped 10 lines of this log, because nobody read it", "last");
        log.stop();
    }

    private static LoggingEvent entry(String text) {
        return new LoggingEvent("", LOGGER, Level.INFO, text, null, null);
    }
}
