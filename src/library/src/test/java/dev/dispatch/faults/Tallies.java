package dev.dispatch.faults;

import dev.dispatch.engine.turn.TurnInternals;
import dev.dispatch.worker.Kind;
import dev.dispatch.worker.Pipelined;
import dev.dispatch.worker.Receiver;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.WorkerMessage;
import dev.dispatch.worker.Workers;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.annotation.Profile;

/** Pipelined workers that expect the numbers 1, 2, 3 from each sender. So a lost, doubled or early message shows. */
@Kind("tallies")
@Pipelined
@Profile(Tallies.PROFILE)
class Tallies implements Receiver<Tallies.Tally, Tallies.Next> {
    static final String PROFILE = "pipelined";

    /** A message of this sender ends the process that handles it. */
    static final String KILLER = "killer";

    /** Gives a fault a chance to hit a pipeline. */
    private static final Duration WORK = Duration.ofNanos(500_000);

    private final ObjectProvider<Workers<Tally>> tallies;

    /**
     * The state of a worker.
     *
     * @param last the last number of each sender
     * @param wrong how many messages did not have the next number
     * @param token of the attempt that has made this state
     * @param pipelined how many messages have followed another one in the same attempt
     */
    record Tally(Map<String, Integer> last, int wrong, long token, int pipelined) {}

    record Next(String sender, int number, String idempotencyKey) implements WorkerMessage<Tally> {}

    Tallies(ObjectProvider<Workers<Tally>> tallies) {
        this.tallies = tallies;
    }

    @Override
    public Tally initial(String name) {
        return new Tally(Map.of(), 0, 0, 0);
    }

    @Override
    public Tally receive(Tally tally, Next next, Turn turn) {
        if (next.sender().equals(KILLER)) {
            Runtime.getRuntime().halt(1);
        }
        LockSupport.parkNanos(WORK.toNanos());
        Map<String, Integer> last = new HashMap<>(tally.last());
        boolean isNext = last.getOrDefault(next.sender(), 0) + 1 == next.number();
        last.put(next.sender(), next.number());
        long token = TurnInternals.token(turn);
        return new Tally(
                last, tally.wrong() + (isNext ? 0 : 1), token, tally.pipelined() + (token == tally.token() ? 1 : 0));
    }

    /** Answers the harness. The arguments are the method, the worker, and perhaps a sender and a number. */
    Object answer(List<String> arguments) {
        Workers<Tally> workers = tallies.getObject();
        String name = arguments.get(1);
        return switch (arguments.get(0)) {
            case "pause" -> workers.enlist(name, initial(name)) && workers.pause(name);
            case "resume" -> workers.resume(name);
            case "send" -> {
                workers.send(name, messageOf(arguments));
                yield "sent";
            }
            case "call" -> {
                Tally after = workers.call(name, messageOf(arguments));
                yield after.last().get(arguments.get(2)) + " " + after.wrong() + " " + after.pipelined();
            }
            default -> throw new IllegalArgumentException("There is no method " + arguments.get(0));
        };
    }

    private static Next messageOf(List<String> arguments) {
        return new Next(
                arguments.get(2), Integer.parseInt(arguments.get(3)), arguments.get(2) + "/" + arguments.get(3));
    }
}
