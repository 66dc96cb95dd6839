package dev.dispatch.engine.shard.memory;

import java.util.List;
import java.util.function.IntFunction;
import java.util.function.ToIntFunction;

/**
 * Turns the answer to a command into the number that travels, and that {@link ProcessedCommands} keeps. A merge keeps
 * the higher number, so the answer that stands for a change must have the highest.
 */
public final class AnswerCodec<A> {
    public static final AnswerCodec<Integer> COUNT = new AnswerCodec<>(count -> count, code -> code);
    public static final AnswerCodec<Boolean> FLAG = of(false, true);

    private final ToIntFunction<A> encoder;
    private final IntFunction<A> decoder;

    private AnswerCodec(ToIntFunction<A> encoder, IntFunction<A> decoder) {
        this.encoder = encoder;
        this.decoder = decoder;
    }

    /** The order of the answers is wire format. */
    @SafeVarargs
    @SuppressWarnings("varargs") // the array is only copied
    public static <A> AnswerCodec<A> of(A... answers) {
        List<A> all = List.of(answers);
        return new AnswerCodec<>(all::indexOf, all::get);
    }

    public int encode(A answer) {
        return encoder.applyAsInt(answer);
    }

    public A decode(int code) {
        return decoder.apply(code);
    }
}
