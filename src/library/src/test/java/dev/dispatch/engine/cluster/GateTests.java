package dev.dispatch.engine.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class GateTests {

    private record Merges(AtomicInteger count, AtomicBoolean isRunning) implements Gate.MergeProgress {
        @Override
        public int started() {
            return count.get();
        }

        @Override
        public boolean inProgress() {
            return isRunning.get();
        }
    }

    private int dataMembers = 2;
    private Instance.State state = Instance.State.ACTIVE;
    private Permit permit = Permit.ALWAYS;
    private final Gate gate = new Gate(2, () -> dataMembers, () -> state, () -> () -> permit, false);

    @Test
    void shortageRefusesChangesButKeepsThePermitForReadsAndSaves() {
        int ticket = gate.admitChange();
        dataMembers = 1;

        assertThat(gate.isOpen()).isFalse();
        assertThat(gate.permit().isGranted()).isTrue();
        assertThat(gate.closedReason()).isEqualTo("Fewer than 2 instances are active");
        assertThatThrownBy(gate::admitChange).hasMessageEndingWith("; changes are refused until there are enough");
        assertThatThrownBy(() -> gate.confirmChange(ticket)).hasMessageEndingWith("may or may not have been made");
    }

    @Test
    void joiningInstanceReportsNoShortage() {
        dataMembers = 1;
        state = Instance.State.JOINING;

        assertThat(gate.closedReason()).isNull();
        assertThat(gate.awaitsOwnPromotion()).isTrue();
    }

    @Test
    void deniedPermitClosesTheGateWithItsReason() {
        permit = Permit.denied("Cut off");

        assertThat(gate.isOpen()).isFalse();
        assertThat(gate.closedReason()).isEqualTo("Cut off");
    }

    @Test
    void mergeOfAnyKindClosesTheGateAndVoidsEarlierTickets() {
        Merges merges = new Merges(new AtomicInteger(), new AtomicBoolean());
        gate.closeDuring(new Merges(new AtomicInteger(), new AtomicBoolean()));
        gate.closeDuring(merges);
        int ticket = gate.admitChange();

        merges.count().incrementAndGet();
        merges.isRunning().set(true);
        assertThat(gate.isOpen()).isFalse();
        assertThatThrownBy(gate::admitChange).hasMessageEndingWith("until its workers are merged");

        merges.isRunning().set(false);
        assertThat(gate.isOpen()).isTrue();
        assertThatThrownBy(() -> gate.confirmChange(ticket)).hasMessageEndingWith("may or may not have been made");
        gate.confirmChange(gate.admitChange());
    }

    @Test
    void suspendedInstanceRefusesChanges() {
        gate.requireNotSuspended();
        gate.setFreezeCheck(() -> true);

        assertThatThrownBy(gate::requireNotSuspended).hasMessageStartingWith("This instance was frozen");
    }
}
