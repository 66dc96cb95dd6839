package dev.dispatch.engine.client.beans;

import dev.dispatch.engine.state.MessageCodec;
import dev.dispatch.settings.StartRefusedException;
import dev.dispatch.worker.Receiver;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.WorkerMessage;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import tools.jackson.databind.json.JsonMapper;

/** Finds the message types of a {@link Receiver}, and refuses declarations that would fail silently. */
public final class ReceiverTypes {
    private ReceiverTypes() {}

    /**
     * Returns the codec of a bean's messages; null if the bean is no receiver.
     *
     * @throws StartRefusedException with the remedy, if the receiver or a message is declared wrongly
     */
    public static @Nullable MessageCodec messagesOf(JsonMapper mapper, ResolvableType beanType, String kind) {
        if (!Receiver.class.isAssignableFrom(beanType.toClass())) {
            return null;
        }
        requireScheduleForTurn(beanType.toClass(), kind);
        ResolvableType message = beanType.as(Receiver.class).getGeneric(1);
        if (message.resolve(WorkerMessage.class) == WorkerMessage.class) {
            throw new StartRefusedException(
                    "The Receiver '%s' must declare the type of its messages, as in Receiver<Account, Payment>. Use a record, or a sealed interface of records"
                            .formatted(kind));
        }
        try {
            MessageCodec codec = MessageCodec.of(mapper, WorkerBean.typeArgument(mapper, beanType, Receiver.class, 1));
            codec.classes().forEach(ReceiverTypes::requireEffectiveKey);
            return codec;
        } catch (IllegalArgumentException e) {
            throw new StartRefusedException(
                    "The Receiver '%s' cannot take its messages. %s".formatted(kind, e.getMessage()));
        }
    }

    static void requireScheduleForTurn(Class<?> receiver, String name) {
        if (declarer(receiver, "turn", Object.class, Turn.class) != Receiver.class
                && declarer(receiver, "schedule", Object.class) == Receiver.class) {
            throw new StartRefusedException(
                    "The Receiver '%s' overrides turn() but not schedule(), so no turn would be due. Override schedule(), if only to return Schedule.never()"
                            .formatted(name));
        }
    }

    /** Kotlin compiles a property to a field and a getter, and neither overrides the method. */
    private static void requireEffectiveKey(Class<?> message) {
        boolean hasProperty = ClassUtils.hasMethod(message, "getIdempotencyKey")
                || ReflectionUtils.findField(message, "idempotencyKey") != null;
        if (hasProperty && declarer(message, "idempotencyKey") == WorkerMessage.class) {
            throw new IllegalArgumentException(
                    "The property idempotencyKey of %s does not override the method, so repeats would not be dropped. In Kotlin, add: override fun idempotencyKey() = idempotencyKey"
                            .formatted(message.getName()));
        }
    }

    private static Class<?> declarer(Class<?> type, String method, Class<?>... parameters) {
        return ClassUtils.getMethod(type, method, parameters).getDeclaringClass();
    }
}
