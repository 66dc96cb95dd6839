package dev.dispatch.engine.turn.pool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

import dev.dispatch.engine.turn.pool.CountingPool.Turn;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The rule of the gate, on a pool that only counts. */
class PoolGateTests {
    private final CountingPool pool = new CountingPool(10);
    private final PoolGate.Lane imports = lane();

    private PoolGate.Lane lane() {
        return pool.newLane(false);
    }

    private Turn enter(PoolGate.Lane lane) {
        return Objects.requireNonNull(pool.tryEnter(lane), "The turn has to wait");
    }

    /** Lets turns enter and keep their connections, until the next one has waited for a second. */
    private List<Turn> fill(PoolGate.Lane lane) {
        List<Turn> turns = new ArrayList<>();
        for (Turn turn = pool.tryEnter(lane); turn != null; turn = pool.tryEnter(lane)) {
            turns.add(turn.takeConnection());
        }
        pool.now += 1_000;
        assertThat(pool.tryEnter(lane)).isNull();
        return turns;
    }

    private static void end(Turn turn) {
        turn.returnConnection().end();
    }

    private boolean takesShortTurn(PoolGate.Lane lane) {
        Turn turn = pool.tryEnter(lane);
        if (turn != null) {
            end(turn.takeConnection());
        }
        return turn != null;
    }

    @Test
    void onlyKindKeepsTheWholeShare() {
        List<Turn> turns = fill(imports);
        assertThat(turns).hasSize(8);
        end(turns.get(0));
        assertThat(fill(imports)).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"1, 1, 0", "2, 1, 0", "3, 1, 1", "4, 2, 1", "5, 3, 1", "6, 4, 1", "10, 7, 1", "50, 39, 1"})
    void busyKindLeavesTheReserve(int connections, int taken, int reserve) {
        pool.size = connections;
        PoolGate.Lane other = lane();
        takesShortTurn(imports);

        assertThat(fill(imports)).hasSize(taken);
        assertThat(fill(other)).hasSize(reserve);
    }

    @Test
    void freeConnectionGoesToTheWaitingKindThatHoldsTheFewest() {
        PoolGate.Lane mails = lane();
        List<Turn> running = fill(imports);
        imports.waiting.set(10);
        mails.waiting.set(10);

        running.subList(0, 4).forEach(PoolGateTests::end);

        for (int turn = 0; turn < 3; turn++) {
            assertThat(pool.tryEnter(imports)).isNull();
            enter(mails).takeConnection();
        }
    }

    @Test
    void amongEqualsAKindYieldsForAsLongAsItHasJustHeldAConnection() {
        pool.size = 2;
        PoolGate.Lane mails = lane();
        Turn running = fill(imports).get(0);
        imports.waiting.set(1);
        mails.waiting.set(1);

        end(running);
        long since = pool.now;
        while (pool.tryEnter(imports) == null) {
            Turn mail = enter(mails).takeConnection();
            pool.now += 10;
            end(mail);
        }

        assertThat(pool.now - since).isBetween(980L, 1_000L);
    }

    @Test
    void turnsOfAPoolWithRoomNeitherWaitForEachOtherNorInstallTheTracker() {
        PoolGate.Lane mails = lane();
        takesShortTurn(imports);
        enter(imports).takeConnection();
        mails.waiting.set(2);

        for (int turn = 0; turn < 256; turn++) {
            enter(imports).takeConnection().returnConnection();
            assertThat(takesShortTurn(mails)).isTrue();
            pool.now += 2;
        }

        assertThat(pool.isTracked).isFalse();
    }

    @Test
    void connectionsOfTheApplicationDoNotUseUpTheReserve() {
        PoolGate.Lane other = lane();
        fill(imports);
        pool.active++;

        assertThat(takesShortTurn(other)).isTrue();
    }

    @Test
    void turnsMayHoldAQuarterOfAPoolThatTheApplicationHasFilled() {
        pool.size = 20;
        pool.active = 20;

        while (pool.tryEnter(imports) != null) {
            pool.waiting++;
            pool.now += 10_000;
        }

        assertThat(pool.waiting).isEqualTo(5);
    }

    @Test
    void turnsThatMayNeedASecondConnectionUseUpThatQuarter() {
        pool.active = 8;
        pool.install();

        Turn first = enter(imports).takeConnection().returnConnection();
        enter(imports).takeConnection().returnConnection();
        assertThat(pool.tryEnter(imports)).isNull();

        first.end();
        assertThat(pool.tryEnter(imports)).isNotNull();
    }

    /** Leaves two turns inside, after a third one has fetched for 640 ms and then written for the given time. */
    private void learnBesideABusyApplication(int writeMillis) {
        pool.active = 8;
        pool.install();
        Turn first = enter(imports).takeConnection().returnConnection();
        enter(imports).takeConnection().returnConnection();
        pool.now += 640;
        first.takeConnection();
        pool.now += writeMillis;
        end(first);
        enter(imports).takeConnection().returnConnection();
    }

    @ParameterizedTest
    @CsvSource({"0, 20", "100, 200"})
    void furtherTurnsFollowAtThePaceThatTheLastOneAllows(int writeMillis, int spacingMillis) {
        learnBesideABusyApplication(writeMillis);

        pool.now += spacingMillis - 1;
        assertThat(pool.tryEnter(imports)).isNull();
        pool.now++;
        assertThat(pool.tryEnter(imports)).isNotNull();
    }

    @Test
    void furtherTurnsWaitWhileOthersUseMoreThanAtTheLastEntry() {
        learnBesideABusyApplication(0);
        pool.now += 20;

        pool.active++;
        assertThat(pool.tryEnter(imports)).isNull();
        pool.active--;
        assertThat(pool.tryEnter(imports)).isNotNull();
    }

    @Test
    void noFurtherTurnsFollowOnceATurnHasHeldTwoConnections() {
        pool.install();
        end(enter(imports).takeConnection().takeConnection().returnConnection());
        learnBesideABusyApplication(0);

        pool.now += 100;

        assertThat(pool.tryEnter(imports)).isNull();
    }

    @Test
    void gateForgetsThePaceWhenNoTurnHasEndedForLong() {
        learnBesideABusyApplication(0);

        pool.now += 2 * 640;

        assertThat(pool.tryEnter(imports)).isNull();
    }

    @Test
    void kindWithoutATurnInsideEntersAFullPoolAndThenRestsAsLongAsItHasUsedIt() {
        learnBesideABusyApplication(0);
        pool.active = 10;
        PoolGate.Lane mails = lane();

        Turn turn = enter(mails).takeConnection();
        pool.now += 100;
        end(turn);

        pool.now += 99;
        assertThat(pool.tryEnter(mails)).isNull();
        pool.now++;
        assertThat(pool.tryEnter(mails)).isNotNull();
    }

    @Test
    void longTurnsWithoutAConnectionDoNotKeepACallFromAFullPool() {
        pool.install();
        for (int turn = 0; turn < 100; turn++) {
            enter(imports).takeConnection().returnConnection();
        }
        pool.active = 10;
        PoolGate.Lane calls = pool.newLane(true);

        assertThat(pool.tryEnter(calls)).isNotNull();
        assertThat(pool.tryEnter(calls)).isNull();
    }

    @Test
    void manyLanesLeaveAConnectionForANestedTransaction() {
        pool.active = 2;

        for (int job = 0; job < 10; job++) {
            fill(lane());
        }

        assertThat(pool.active).isEqualTo(9);
    }

    @Test
    void secondSlowKindHoldsTheReserveOnlyUntilAnyImportEnds() {
        PoolGate.Lane exports = lane();
        List<Turn> running = fill(imports);
        assertThat(fill(exports)).hasSize(1);
        assertThat(fill(lane())).isEmpty();

        end(running.get(0));

        assertThat(fill(imports)).isEmpty();
        assertThat(fill(exports)).isEmpty();
        assertThat(takesShortTurn(lane())).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"9, false", "10, true"})
    void quickKindBorrowsAConnectionUnlessTheApplicationHasOnlyOne(int connections, boolean borrows) {
        pool.size = connections;
        PoolGate.Lane quick = lane();
        fill(imports);
        Turn turn = enter(quick).takeConnection().returnConnection();
        pool.now += 25_000;
        turn.end();
        fill(lane());

        assertThat(takesShortTurn(quick)).isEqualTo(borrows);
    }

    @Test
    void kindsThatTurnSlowBorrowOneConnectionOnce() {
        PoolGate.Lane first = pool.newLane(true);
        fill(imports);
        fill(lane());

        List<Turn> borrowers = fill(first);

        assertThat(borrowers).hasSize(1);
        assertThat(fill(pool.newLane(true))).isEmpty();
        end(borrowers.get(0));
        assertThat(fill(first)).isEmpty();
    }

    @Test
    void callerThatHoldsAConnectionLeavesTheLastOneFree() {
        fill(imports);
        fill(lane());
        pool.gate.callers.add(mock());
        pool.active++;

        assertThat(pool.tryEnter(pool.newLane(true))).isNull();
    }

    @Test
    void callTakesTheLastConnectionIfCallersHoldAllOthers() {
        // Two long turns, which the gate has not seen return their connections
        enter(imports);
        enter(imports);
        for (pool.active = 0; pool.active < 9; pool.active++) {
            pool.gate.callers.add(mock());
        }

        assertThat(pool.tryEnter(pool.newLane(true))).isNotNull();
    }

    @ParameterizedTest
    @CsvSource({"3, 1", "10, 7"})
    void turnsThatGoOnWithoutTheirConnectionsPassABusyApplication(int connections, int ofApplication) {
        pool.size = connections;
        pool.active = ofApplication;
        pool.install();
        PoolGate.Lane brief = lane();

        for (int turn = 0; turn < 256; turn++) {
            enter(brief).takeConnection().returnConnection();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void turnsThatNeedNoConnectionForLongShareTheReserve(boolean isLazy) {
        PoolGate.Lane brief = lane();
        takesShortTurn(brief);
        fill(imports);

        for (int count = 0; count < 256; count++) {
            assertThat(pool.tryEnter(imports)).isNull();
            Turn turn = enter(brief);
            assertThat(pool.tryEnter(brief)).isNull();
            if (isLazy) {
                pool.now += 2;
            } else {
                turn.takeConnection().returnConnection();
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"0, 256", "1, 256", "2, 0"})
    void turnsThatGoOnWithoutTheirConnectionsShareTheReserveBesideTheApplication(int ofApplication, int admitted) {
        PoolGate.Lane mails = lane();
        fill(imports);
        pool.active += ofApplication;

        int count = 0;
        for (Turn turn = pool.tryEnter(mails); turn != null && count < 256; turn = pool.tryEnter(mails)) {
            turn.takeConnection().returnConnection();
            count++;
        }

        assertThat(count).isEqualTo(admitted);
    }

    @Test
    void untrackedTurnsThatHaveReturnedTheirConnectionsDoNotBarTheReserve() {
        PoolGate.Lane crawls = lane();
        takesShortTurn(crawls);
        for (int turn = 0; turn < 100; turn++) {
            enter(crawls).takeConnection().returnConnection();
            pool.now += 2;
        }

        assertThat(fill(imports)).hasSize(7);
        assertThat(takesShortTurn(crawls)).isTrue();
    }

    @Test
    void untrackedImportsStayWithinTheShareIfTheGateMistakesThemForBriefTurns() {
        pool.size = 20;
        PoolGate.Lane crawls = lane();
        takesShortTurn(crawls);
        takesShortTurn(imports);
        List<Turn> running = new ArrayList<>();
        for (int turn = 0; turn < 100; turn++) {
            Turn entered = enter(turn < 14 ? imports : crawls).takeConnection();
            if (turn >= 14) {
                running.add(entered.returnConnection());
            }
            pool.now += 2;
        }
        running.forEach(Turn::end);

        fill(imports);

        assertThat(pool.active).isEqualTo(15);
    }

    @Test
    void brokenConnectionCountsAgainstItsKindOnlyUntilItsTurnEnds() {
        PoolGate.Lane mails = lane();
        fill(imports);
        Turn turn = enter(mails).takeConnection();
        pool.active--; // the pool drops the connection without an event
        assertThat(takesShortTurn(mails)).isFalse();
        assertThat(takesShortTurn(lane())).isTrue();

        turn.end();

        assertThat(takesShortTurn(mails)).isTrue();
    }

    @Test
    void firstImportsDoNotMakeTheGateRememberAPeakOfTheApplication() {
        PoolGate.Lane calls = pool.newLane(true);
        fill(imports);
        pool.active += 3;
        assertThat(takesShortTurn(calls)).isFalse();

        pool.active -= 3;

        assertThat(takesShortTurn(calls)).isTrue();
    }

    @Test
    void gateForgetsATurnThatThePoolCountedTwice() {
        for (Turn turn = pool.tryEnter(imports); turn != null; turn = pool.tryEnter(imports)) {
            turn.takeConnection();
            pool.waiting = pool.active == 3 ? 1 : 0;
        }
        assertThat(pool.active).isEqualTo(7);

        pool.now += 3_000;

        assertThat(pool.tryEnter(imports)).isNotNull();
    }
}
