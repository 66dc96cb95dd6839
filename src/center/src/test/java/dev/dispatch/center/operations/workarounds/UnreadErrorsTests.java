package dev.dispatch.center.operations.workarounds;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class UnreadErrorsTests {
    @Test
    void linesAreKeptThenDroppedAndCountedUntilSomebodyReads() {
        CompletableFuture<Void> writing = new CompletableFuture<>();
        CompletableFuture<Void> reader = new CompletableFuture<>();
        ByteArrayOutputStream read = new ByteArrayOutputStream();
        PrintStream pipe = new PrintStream(read, false, UTF_8) {
            @Override
            public void flush() {
                writing.complete(null);
                reader.join();
            }
        };
        PrintStream errors = new PrintStream(new UnreadErrors(pipe), false, UTF_8);
        long dropped = Workarounds.DROPPED_LINES.get();
        errors.print("first\n");
        await().until(writing::isDone);

        for (int i = 1; i <= 1_010; i++) {
            errors.print("line " + i + "\n");
        }
        reader.complete(null);

        await().until(() -> read.toString(UTF_8).endsWith("line 1000\n"));
        assertThat(read.toString(UTF_8)).startsWith("first\nline 1\n").hasLineCount(1_001);
        assertThat(Workarounds.DROPPED_LINES).hasValue(dropped + 10);
    }
}
