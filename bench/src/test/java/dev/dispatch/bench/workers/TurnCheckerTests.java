package dev.dispatch.bench.workers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.bench.workers.TurnChecker.Call;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TurnCheckerTests {
    private static final long SECOND = 1_000_000_000;
    private static final long ONE = 101;
    private static final long OTHER = 102;

    private final TurnChecker checker = new TurnChecker(1);
    private long now;

    private Call begin(long counter, long parent, long process) {
        return checker.begin(
                new Attempt("Ada", counter, parent, "turn-" + counter, process, 20, now - 100_000_000), now);
    }

    /** Takes a whole turn, and returns its token. */
    private long turn(long counter, long parent, long process) {
        Call call = begin(counter, parent, process);
        now += SECOND;
        return checker.answer(call);
    }

    private Map<Violation, Long> violations() {
        return checker.takeFindings().counts();
    }

    @Test
    void turnsInOrderAreNoViolation() {
        turn(2, turn(1, turn(0, 0, ONE), OTHER), ONE);
        checker.checkProgress(SECOND);

        assertThat(violations()).isEmpty();
        TurnChecker.Figures figures = checker.takeFigures();
        assertThat(figures.lateMillis().getTotalCount()).isEqualTo(3);
        assertThat(figures.recoverySeconds()).isNaN();
    }

    @Test
    void retryAfterKillIsMeasuredFromKill() {
        begin(0, 0, ONE);
        now += SECOND;
        checker.killed(ONE, now);
        assertThat(checker.running()).isOne();
        now += SECOND / 2;
        turn(1, turn(0, 0, OTHER), OTHER);

        assertThat(violations()).isEmpty();
        TurnChecker.Figures figures = checker.takeFigures();
        assertThat(figures.lost()).isOne();
        assertThat(figures.recoverySeconds()).isEqualTo(0.4);
        assertThat(figures.requestSeconds()).isEqualTo(0.5);
    }

    @Test
    void requestOfKilledInstanceMayArriveAfterItsRetry() {
        checker.killed(ONE, now);
        Call retry = begin(0, 0, OTHER);
        begin(0, 0, ONE);
        turn(1, checker.answer(retry), OTHER);

        assertThat(violations()).isEmpty();
        assertThat(checker.takeFigures().lost()).isOne();
    }

    @Test
    void findsSkippedCounter() {
        turn(2, turn(0, 0, ONE), ONE);

        assertThat(violations()).isEqualTo(Map.of(Violation.COUNTER, 1L));
    }

    @Test
    void findsFirstTurnThatIsMissing() {
        turn(1, 0, ONE);

        assertThat(violations()).isEqualTo(Map.of(Violation.COUNTER, 1L));
    }

    @Test
    void findsCounterThatGoesBackAfterKill() {
        begin(1, turn(0, 0, ONE), ONE);
        checker.killed(ONE, now);
        turn(0, 0, OTHER);

        assertThat(violations()).isEqualTo(Map.of(Violation.COUNTER, 1L));
    }

    @Test
    void findsStateOfReplacedAttempt() {
        long replaced = turn(0, 0, ONE);
        checker.killed(ONE, now);
        turn(0, 0, OTHER);
        turn(1, replaced, OTHER);

        assertThat(violations()).isEqualTo(Map.of(Violation.FORK, 1L));
    }

    @Test
    void findsRetryWithAnotherState() {
        long token = turn(0, 0, ONE);
        begin(1, token, ONE);
        checker.killed(ONE, now);
        begin(1, token + 1, OTHER);

        assertThat(violations()).isEqualTo(Map.of(Violation.FORK, 1L));
    }

    @Test
    void findsStateOfAttemptWithoutAnswer() {
        checker.abort(begin(0, 0, ONE));
        turn(1, 0, ONE);

        assertThat(violations()).isEqualTo(Map.of(Violation.FORK, 1L));
    }

    @Test
    void findsRetryWithNewId() {
        begin(0, 0, ONE);
        checker.killed(ONE, now);
        checker.begin(new Attempt("Ada", 0, 0, "new", OTHER, 0, now), now);

        assertThat(violations()).isEqualTo(Map.of(Violation.ID, 1L));
    }

    @Test
    void findsNewTurnWithOldId() {
        long token = turn(0, 0, ONE);
        checker.begin(new Attempt("Ada", 1, token, "turn-0", ONE, 0, now), now);

        assertThat(violations()).isEqualTo(Map.of(Violation.ID, 1L));
    }

    @Test
    void findsRepeatWithoutKill() {
        turn(0, 0, ONE);
        turn(0, 0, OTHER);

        TurnChecker.Findings findings = checker.takeFindings();
        assertThat(findings.counts()).isEqualTo(Map.of(Violation.REPEAT, 1L));
        assertThat(findings.examples()).singleElement().asString().contains("REPEAT", "Ada", "101", "102");
    }

    @Test
    void findsTwoAttemptsAtOnce() {
        begin(0, 0, ONE);
        begin(0, 0, OTHER);

        assertThat(violations()).isEqualTo(Map.of(Violation.OVERLAP, 1L, Violation.REPEAT, 1L));
    }

    @Test
    void findsWorkerThatTakesNoMoreTurns() {
        turn(0, 0, ONE);
        checker.checkProgress(now);

        assertThat(violations()).isEqualTo(Map.of(Violation.STALL, 1L));
    }

    @Test
    void findsWorkerThatNeverTookTurn() {
        checker.checkProgress(now);

        assertThat(violations()).isEqualTo(Map.of(Violation.STALL, 1L));
    }

    @Test
    void violationsSurviveReadingOfFigures() {
        turn(1, 0, ONE);
        checker.takeFigures();

        assertThat(violations()).isNotEmpty();
    }
}
