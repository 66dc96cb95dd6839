package com.example.patterns;

import dev.dispatch.worker.Ended;
import dev.dispatch.worker.GiveUpHandler;
import dev.dispatch.worker.Kind;
import dev.dispatch.worker.Receiver;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Status;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.WorkerMessage;
import dev.dispatch.worker.Workers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.UUID;
import org.springframework.stereotype.Component;
import org.springframework.util.Assert;

/**
 * Fan-out and join: a batch mails each of its recipients, and then reports which mails have failed. Only a window of
 * mails is enlisted at a time, which bounds the state, the mailbox and the checks of the batch.
 *
 * <p>Needs {@code dispatch.workers.mails.max-attempts}.
 */
@Component
@Kind("batches")
class BatchJoin implements Receiver<BatchJoin.Batch, BatchJoin.Result> {
    private static final int WINDOW = 100;

    interface Mailer {
        void mail(String batch, int recipient, String idempotencyKey) throws Exception;

        void report(String batch, BitSet failedRecipients, String idempotencyKey) throws Exception;
    }

    /** Recipients are numbered from 0. The id tells this batch from a terminated one with the same name. */
    record Batch(UUID id, int size, int ended, boolean reported, List<Integer> open, byte[] failedBits) {
        static Batch of(int size) {
            Assert.isTrue(size >= 0 && size <= 100_000, "A batch has 0 to 100,000 recipients");
            return new Batch(UUID.randomUUID(), size, 0, false, List.of(), new byte[0]);
        }
    }

    record Mail(String batch, UUID batchId, int recipient) {
        String name() {
            return batchId + " " + recipient;
        }
    }

    record Result(UUID batchId, int recipient, boolean failed) implements WorkerMessage<Batch> {}

    private final Workers<Batch> batches;
    private final Workers<Mail> mails;
    private final Mailer mailer;

    BatchJoin(Workers<Batch> batches, Workers<Mail> mails, Mailer mailer) {
        this.batches = batches;
        this.mails = mails;
        this.mailer = mailer;
    }

    @Override
    public Batch receive(Batch batch, Result result, Turn turn) {
        List<Integer> open = new ArrayList<>(batch.open());
        if (!result.batchId().equals(batch.id()) || !open.remove(Integer.valueOf(result.recipient()))) {
            return batch; // only the first result of each of its own mails counts
        }
        BitSet failed = BitSet.valueOf(batch.failedBits());
        failed.set(result.recipient(), result.failed());
        return fanOut(new Batch(batch.id(), batch.size(), batch.ended() + 1, false, open, failed.toByteArray()), turn);
    }

    @Override
    public Batch turn(Batch batch, Turn turn) throws Exception {
        if (batch.ended() < batch.size()) {
            batch.open().forEach(recipient -> check(new Mail(turn.name(), batch.id(), recipient), turn));
            return fanOut(batch, turn);
        }
        if (!batch.reported()) {
            mailer.report(
                    turn.name(), BitSet.valueOf(batch.failedBits()), batch.id().toString());
        }
        return new Batch(batch.id(), batch.size(), batch.ended(), true, List.of(), batch.failedBits());
    }

    @Override
    public Schedule schedule(Batch batch) {
        return batch.ended() < batch.size() ? Schedule.every(Duration.ofSeconds(10)) : Schedule.once();
    }

    private Batch fanOut(Batch batch, Turn turn) {
        List<Integer> open = new ArrayList<>(batch.open());
        for (int next = batch.ended() + open.size(); next < batch.size() && open.size() < WINDOW; next++) {
            Mail mail = new Mail(turn.name(), batch.id(), next);
            mails.afterTurn(turn).enlist(mail.name(), mail);
            open.add(next);
        }
        return new Batch(batch.id(), batch.size(), batch.ended(), false, open, batch.failedBits());
    }

    /** A terminated mail sends no result, so the batch counts it as failed. */
    private void check(Mail mail, Turn turn) {
        if (mails.find(mail.name()).filter(Status::gaveUp).isPresent()) {
            mails.afterTurn(turn).terminate(mail.name()); // for example, it keeps crashing its instance
        } else if (mails.findEnded(mail.name()).filter(Ended::terminated).isPresent()) {
            batches.afterTurn(turn).send(mail.batch(), new Result(mail.batchId(), mail.recipient(), true));
        }
    }

    @Component
    @Kind("mails")
    static class MailWorker implements GiveUpHandler<Mail> {
        private final Workers<Batch> batches;
        private final Mailer mailer;

        MailWorker(Workers<Batch> batches, Mailer mailer) {
            this.batches = batches;
            this.mailer = mailer;
        }

        @Override
        public Mail turn(Mail mail, Turn turn) throws Exception {
            mailer.mail(mail.batch(), mail.recipient(), turn.name());
            return finish(mail, false, turn);
        }

        @Override
        public Mail giveUp(Mail mail, String failure, Turn turn) {
            return finish(mail, true, turn);
        }

        private Mail finish(Mail mail, boolean failed, Turn turn) {
            batches.afterTurn(turn).send(mail.batch(), new Result(mail.batchId(), mail.recipient(), failed));
            turn.finish();
            return mail;
        }
    }
}
