package dev.dispatch.faults;

import dev.dispatch.worker.Kind;
import dev.dispatch.worker.MessageRejectedException;
import dev.dispatch.worker.Receiver;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.WorkerMessage;
import dev.dispatch.worker.Workers;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;

/** Workers that record each deposit, so that a lost or doubled one shows. */
@Kind("accounts")
class Accounts implements Receiver<Accounts.Account, Accounts.Message> {
    /** The worker that gets the parcels. No message creates it. */
    static final String DEPOT = "depot";

    private final ObjectProvider<Workers<Account>> accounts;
    private volatile boolean acceptsParcels;

    /** The {@code offset} counts the earlier entries, which were trimmed. */
    record Account(int offset, List<Integer> entries) {
        static final Account EMPTY = new Account(0, List.of());

        Account with(int entry) {
            return new Account(
                    offset, Stream.concat(entries.stream(), Stream.of(entry)).toList());
        }

        Account from(int position) {
            int dropped = Math.max(0, Math.min(position - offset, entries.size()));
            return new Account(offset + dropped, entries.stream().skip(dropped).toList());
        }
    }

    sealed interface Message extends WorkerMessage<Account> {}

    record Deposit(int entry, @Nullable String idempotencyKey) implements Message {}

    /** Sends a deposit after the turn. */
    record Forward(String account, int entry, @Nullable String key) implements Message {}

    /** Sends many messages without an effect after the turn. */
    record Broadcast(int messages) implements Message {}

    /** Drops the entries before a position. It is idempotent. */
    record Trim(int position) implements Message {}

    /** A large message. It is rejected, or its length becomes an entry. */
    record Parcel(String content) implements Message {}

    record FillHeap() implements Message {}

    Accounts(ObjectProvider<Workers<Account>> accounts) {
        this.accounts = accounts;
    }

    void acceptParcels() {
        acceptsParcels = true;
    }

    @Override
    public @Nullable Account initial(String name) {
        return name.equals(DEPOT) ? null : Account.EMPTY;
    }

    @Override
    public Account receive(Account account, Message message, Turn turn) {
        return switch (message) {
            case Deposit deposit -> account.with(deposit.entry());
            case Trim trim -> account.from(trim.position());
            case Parcel _ when !acceptsParcels -> throw new MessageRejectedException("The depot is closed");
            case Parcel parcel -> account.with(parcel.content().length());
            case Forward forward -> {
                accounts.getObject()
                        .afterTurn(turn)
                        .send(forward.account(), new Deposit(forward.entry(), forward.key()));
                yield account;
            }
            case Broadcast broadcast -> {
                for (int number = 0; number < broadcast.messages(); number++) {
                    accounts.getObject().afterTurn(turn).send("listener-" + number % 100, new Trim(0));
                }
                yield account;
            }
            default -> {
                Documents.fillHeap();
                yield account;
            }
        };
    }
}
