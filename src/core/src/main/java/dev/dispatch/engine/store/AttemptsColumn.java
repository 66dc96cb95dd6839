package dev.dispatch.engine.store;

import dev.dispatch.engine.history.History;
import dev.dispatch.engine.roster.application.ManualRuns;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The text in the column {@code attempts}: one line for the manual runs of the present turn, if there are any, and then the
 * history. The runs share this column so that an upgrade need not alter the table; see {@link WorkerColumn} on H2.
 */
record AttemptsColumn(ManualRuns runs, @Nullable History history) {
    private static final Pattern RUNS = Pattern.compile("RUN\t(true|false)\t(\\d{1,9})\n");

    static AttemptsColumn read(@Nullable String text) {
        String lines = Objects.toString(text, "");
        Matcher first = RUNS.matcher(lines);
        if (!first.lookingAt()) {
            return new AttemptsColumn(ManualRuns.NONE, History.read(lines));
        }
        ManualRuns runs = new ManualRuns(Boolean.parseBoolean(first.group(1)), false, Integer.parseInt(first.group(2)));
        return new AttemptsColumn(runs, History.read(lines.substring(first.end())));
    }

    @Nullable
    String write() {
        String lines = History.write(history);
        return runs.equals(ManualRuns.NONE)
                ? lines
                : "RUN\t" + runs.addsTurn() + "\t" + runs.earlyRetries() + "\n" + Objects.toString(lines, "");
    }
}
