package dev.dispatch.engine.cluster.member.transport;

import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.withSettings;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.internal.serialization.SerializationService;
import dev.dispatch.engine.cluster.member.internals.HazelcastInternals;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.mockito.Answers;
import org.mockito.stubbing.Answer;

/** Shows a test the packets that the {@link Transport} of a member receives. Heartbeats do not travel that way. */
public final class TransportTap {

    private TransportTap() {}

    /** The listener gets the frames of each packet without the responses, and the command in place of a replay. */
    public static void listen(HazelcastInstance member, Consumer<List<Object>> listener) {
        Transport real = Transport.of(member);
        SerializationService serialization = HazelcastInternals.node(member).getSerializationService();
        List<Lane> lanes = IntStream.range(0, lanes(member))
                .mapToObj(index -> stub(Lane.class, receive -> {
                    List<Frame> frames = receive.getArgument(1);
                    listener.accept(frames.stream()
                            .filter(frame -> !(frame instanceof Frame.Response))
                            .<Object>map(frame -> frame instanceof Frame.Replay replay
                                    ? serialization.<Object>toObject(replay.processor())
                                    : frame)
                            .toList());
                    real.lane(index).receive(receive.getArgument(0), frames);
                    return Answers.RETURNS_DEFAULTS.answer(receive);
                }))
                .toList();
        // Senders keep the real transport; only an arriving batch looks it up again
        Transport tapped = stub(Transport.class, lane -> lanes.get(lane.<Integer>getArgument(0) % lanes.size()));
        member.getUserContext().replaceAll((key, value) -> value instanceof Transport ? tapped : value);
    }

    /** Each lane sends its own packets. Their number depends on the machine. */
    public static int lanes(HazelcastInstance member) {
        return Transport.laneCount(member.getCluster().getLocalMember());
    }

    private static <T> T stub(Class<T> type, Answer<?> answer) {
        return mock(type, withSettings().stubOnly().defaultAnswer(answer));
    }
}
