package dev.dispatch.engine.state;

import dev.dispatch.engine.state.StateCodec.Decoded;
import java.nio.charset.StandardCharsets;
import java.util.function.UnaryOperator;
import tools.jackson.databind.json.JsonMapper;

/** Shorthands for tests. JSON has single quotes here. */
final class Codecs {
    private Codecs() {}

    static <S> StateCodec<S> codec(Class<S> type) {
        return codec(JsonMapper.shared(), type);
    }

    static <S> StateCodec<S> codec(JsonMapper mapper, Class<S> type) {
        return new StateCodec<>(mapper, mapper.constructType(type));
    }

    static byte[] json(String text) {
        return text.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
    }

    static String text(byte[] json) {
        return new String(json, StandardCharsets.UTF_8).replace('"', '\'');
    }

    static <S> S copy(S state) {
        return copy(JsonMapper.shared(), state);
    }

    @SuppressWarnings("unchecked")
    static <S> S copy(JsonMapper mapper, S state) {
        StateCodec<S> codec = codec(mapper, (Class<S>) state.getClass());
        return codec.read(codec.write(state)).state();
    }

    /** Returns the JSON after a turn. */
    static <S> String turn(Class<S> type, String stored, UnaryOperator<S> turn) {
        StateCodec<S> codec = codec(type);
        Decoded<S> before = codec.read(json(stored));
        return text(codec.write(turn.apply(before.state()), before));
    }
}
