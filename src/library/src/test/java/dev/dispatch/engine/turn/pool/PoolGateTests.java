package dev.dispatch.engine.turn.pool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The rules of the gate, on a pool that only counts. */
class PoolGateTests {
    private static final long IMPORT_MILLIS = 25_000;

    private int size = 10;
    private int active;
    private int waiting;
    private long now = 1_800_000_000_000L;
    private final PoolGate gate = new PoolGate(
            new ApplicationPool("", List.of(), () -> size, () -> active, () -> waiting),
            () -> Instant.ofEpochMilli(now));
    private final PoolGate.Lane imports = lane();

    private PoolGate.Lane lane() {
        return gate.newLane("", Set.of(), false);
    }

    /** Lets turns enter and keep their connections, until the next one has waited for a second. Returns how many. */
    private int fill(PoolGate.Lane lane) {
        int before = active;
        while (gate.tryEnter(lane)) {
            active++;
        }
        now += 1_000;
        assertThat(gate.tryEnter(lane)).isFalse();
        return active - before;
    }

    private void end(PoolGate.Lane lane, long millisInside) {
        active--;
        lane.leave(millisInside);
    }

    private boolean takesShortTurn(PoolGate.Lane lane) {
        boolean hasEntered = gate.tryEnter(lane);
        if (hasEntered) {
            lane.leave(1);
        }
        return hasEntered;
    }

    @Test
    void onlyKindKeepsTheWholeShare() {
        assertThat(fill(imports)).isEqualTo(8);
        end(imports, IMPORT_MILLIS);
        assertThat(fill(imports)).isOne();
    }

    @ParameterizedTest
    @CsvSource({"1, 1, 0", "2, 1, 0", "3, 1, 1", "5, 3, 1", "10, 7, 1", "50, 39, 1"})
    void slowKindLeavesTheReserve(int connections, int taken, int reserve) {
        size = connections;
        PoolGate.Lane other = lane();

        assertThat(fill(imports)).isEqualTo(taken);
        assertThat(fill(other)).isEqualTo(reserve);
    }

    @Test
    void connectionsOfTheApplicationDoNotUseUpTheReserve() {
        PoolGate.Lane other = lane();
        fill(imports);
        active++;

        assertThat(takesShortTurn(other)).isTrue();
    }

    @Test
    void manyLanesLeaveAConnectionForANestedTransaction() {
        active = 2;

        for (int job = 0; job < 10; job++) {
            active += gate.tryEnter(lane()) ? 1 : 0;
        }

        assertThat(active).isEqualTo(9);
    }

    @ParameterizedTest
    @CsvSource({"3, 2", "4, 3", "10, 8"})
    void quickKindKeepsTheWholeShare(int connections, int share) {
        size = connections;
        PoolGate.Lane quick = lane();
        takesShortTurn(quick);

        assertThat(fill(quick)).isEqualTo(share);
    }

    @Test
    void shortImportsYieldTheReserveForAWhileAfterAQuickKindHasWaited() {
        size = 5;
        PoolGate.Lane quick = lane();
        takesShortTurn(quick);
        takesShortTurn(imports);
        fill(imports);
        assertThat(takesShortTurn(quick)).isFalse();

        end(imports, 500);

        assertThat(fill(imports)).isZero();
        assertThat(takesShortTurn(quick)).isTrue();
        now += 4_000;
        assertThat(fill(imports)).isOne();
    }

    @Test
    void frequentCallsDoNotHideThatImportsBlockTheReserve() {
        PoolSimulation pool = new PoolSimulation(10);
        pool.start(new PoolSimulation.Load(500, 0, 0), false);
        pool.run(4_000);
        pool.start(new PoolSimulation.Load(2, 0, 5), true);
        PoolSimulation.Turns mails = pool.start(new PoolSimulation.Load(2, 200, 0), false);

        pool.run(15_000);

        assertThat(mails.perSecond()).isGreaterThan(200);
    }

    @Test
    void kindsThatBothBlockTheReserveKeepUsingIt() {
        PoolGate.Lane exports = lane();
        takesShortTurn(exports);
        takesShortTurn(imports);
        fill(imports);
        end(imports, 500);
        assertThat(fill(exports)).isOne();

        end(imports, 500);

        assertThat(fill(imports)).isOne();
    }

    @Test
    void secondSlowKindHoldsTheReserveOnlyUntilAnyImportEnds() {
        PoolGate.Lane exports = lane();
        fill(imports);
        assertThat(fill(exports)).isOne();
        assertThat(fill(lane())).isZero();

        end(imports, IMPORT_MILLIS);

        assertThat(fill(imports) + fill(exports)).isZero();
        assertThat(takesShortTurn(lane())).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"9, false", "10, true"})
    void shortTurnBorrowsAConnectionUnlessTheApplicationHasOnlyOne(int connections, boolean borrows) {
        size = connections;
        PoolGate.Lane quick = lane();
        takesShortTurn(quick);
        fill(imports);
        fill(lane());

        assertThat(takesShortTurn(quick)).isEqualTo(borrows);
    }

    @Test
    void kindsThatTurnSlowBorrowOneConnectionOnce() {
        fill(imports);
        PoolGate.Lane first = gate.newLane("", Set.of(), true);
        PoolGate.Lane second = gate.newLane("", Set.of(), true);

        assertThat(fill(first) + fill(second)).isOne();
        end(first, IMPORT_MILLIS);
        assertThat(fill(first)).isZero();
    }

    @Test
    void callerThatHoldsAConnectionLeavesTheLastOneFree() {
        PoolGate.Lane quick = gate.newLane("", Set.of(), true);
        fill(quick);
        gate.callers.add(mock());
        active++;

        assertThat(gate.tryEnter(gate.newLane("", Set.of(), true))).isFalse();
    }

    @Test
    void callTakesTheLastConnectionIfCallersHoldAllOthers() {
        // Two long turns, which have returned their connections
        assertThat(gate.tryEnter(imports)).isTrue();
        assertThat(gate.tryEnter(imports)).isTrue();
        for (active = 0; active < 9; active++) {
            gate.callers.add(mock());
        }

        assertThat(gate.tryEnter(gate.newLane("", Set.of(), true))).isTrue();
    }

    @Test
    void importsDoNotInheritTheReserveFromQuickTurnsThatEnd() {
        PoolGate.Lane quick = gate.newLane("", Set.of(), true);
        fill(quick);

        for (int ended = 0; ended < 8; ended++) {
            end(quick, 1);
            active += gate.tryEnter(imports) ? 1 : 0;
        }

        assertThat(active).isEqualTo(7);
    }

    @ParameterizedTest
    @CsvSource({"3, 1", "10, 7"})
    void turnsThatGoOnWithoutTheirConnectionsPassABusyApplication(int connections, int ofApplication) {
        size = connections;
        active = ofApplication;
        PoolGate.Lane brief = lane();
        takesSlowTurn(brief);

        for (int turn = 0; turn < 256; turn++) {
            assertThat(gate.tryEnter(brief)).isTrue();
            now += 2;
        }
    }

    private void takesSlowTurn(PoolGate.Lane lane) {
        assertThat(gate.tryEnter(lane)).isTrue();
        lane.leave(IMPORT_MILLIS);
    }

    @Test
    void turnsThatGoOnWithoutTheirConnectionsShareTheReserve() {
        PoolGate.Lane brief = lane();
        takesSlowTurn(brief);
        fill(imports);

        for (int turn = 0; turn < 256; turn++) {
            assertThat(gate.tryEnter(imports)).isFalse();
            assertThat(gate.tryEnter(brief)).isTrue();
            assertThat(gate.tryEnter(brief)).isFalse();
            now += 2;
        }
        active++; // a request of the application
        assertThat(fill(brief)).isZero();
        active--;
        assertThat(gate.tryEnter(brief)).isTrue();
    }

    @Test
    void gateForgetsATurnThatThePoolCountedTwice() {
        while (gate.tryEnter(imports)) {
            waiting = ++active == 3 ? 1 : 0;
        }
        assertThat(active).isEqualTo(7);

        now += 3_000;

        assertThat(gate.tryEnter(imports)).isTrue();
    }
}
