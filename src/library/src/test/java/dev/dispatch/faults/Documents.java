package dev.dispatch.faults;

import dev.dispatch.worker.Kind;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Workers with large states. The text of a document decides whether it takes turns. */
@Kind("documents")
class Documents implements Worker<Documents.Document> {
    /** Its turn fills the heap. */
    static final Document ENDLESS = new Document("endless");

    /** Its turn finishes it. */
    static final Document DRAFT = new Document("draft");

    /** It takes no turn. */
    static final Document LARGE = new Document("x".repeat(20_000));

    /** Takes a turn every 10 s, and counts these turns in its text. */
    static final Document COUNTER = new Document("0");

    record Document(String text) {
        boolean counts() {
            return Character.isDigit(text.charAt(0));
        }

        int turns() {
            return Integer.parseInt(text);
        }
    }

    @Override
    public Document turn(Document document, Turn turn) {
        if (document.counts()) {
            return new Document(Integer.toString(document.turns() + 1));
        }
        if (document.equals(ENDLESS)) {
            fillHeap();
        }
        turn.finish();
        return document;
    }

    @Override
    public Schedule schedule(Document document) {
        if (document.counts()) {
            return Schedule.every(Duration.ofSeconds(10));
        }
        return document.equals(LARGE) ? Schedule.never() : Schedule.once();
    }

    static void fillHeap() {
        List<byte[]> blocks = new ArrayList<>();
        while (blocks.size() < Integer.MAX_VALUE) {
            blocks.add(new byte[8 << 20]);
        }
    }
}
