package dev.dispatch.center.superhero.registry;

import static org.assertj.core.api.Assertions.assertThat;

import com.hazelcast.config.Config;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.internal.serialization.Data;
import com.hazelcast.internal.serialization.InternalSerializationService;
import com.hazelcast.internal.serialization.impl.HeapData;
import com.hazelcast.nio.serialization.genericrecord.GenericRecordBuilder;
import com.hazelcast.spi.impl.SerializationServiceSupport;
import dev.dispatch.center.cluster.Takeover;
import dev.dispatch.center.feed.FeedEvent;
import dev.dispatch.center.superhero.Superhero;
import dev.dispatch.center.superhero.TurnRules;
import dev.dispatch.center.superhero.patrol.SharedClusterTest;
import dev.dispatch.center.superhero.patrol.TestCluster;
import dev.dispatch.center.superhero.registry.HeroCommand.Beat;
import dev.dispatch.center.superhero.registry.HeroCommand.TakeTurns;
import dev.dispatch.center.superhero.roster.HeroRoster;
import dev.dispatch.center.superhero.roster.UnsavedChanges;
import dev.dispatch.grid.cluster.Instance;
import dev.dispatch.grid.member.CompactType;
import dev.dispatch.grid.registry.RosterCommand;
import dev.dispatch.grid.roster.Placement;
import dev.dispatch.grid.roster.Roster;
import dev.dispatch.grid.roster.RosterSnapshot;
import dev.dispatch.grid.roster.StateField;
import dev.dispatch.grid.roster.Tombstone;
import dev.dispatch.grid.roster.WorkerLookupResult;
import dev.dispatch.grid.roster.WorkerSearch;
import dev.dispatch.grid.roster.WorkerSelection;
import dev.dispatch.testing.MemberSerialization;
import dev.dispatch.testing.Slow;
import java.io.IOException;
import java.lang.reflect.Array;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.BeanUtils;
import org.springframework.test.json.JsonContent;

/**
 * Centers with the same {@code PROTOCOL} can share a cluster. The golden file has one object of each Compact type of
 * the present protocol, with its schema. New types and fields pass. {@link #main} rewrites the file.
 */
@Slow
class GoldenFileTests extends SharedClusterTest {
    private static final Path GOLDEN_FILE = Path.of("src/center/src/test/resources/compact/protocol.txt");

    private static final Map<Class<?>, Object> SIMPLE = Map.of(
            byte.class,
            (byte) 6,
            int.class,
            7,
            long.class,
            8L,
            double.class,
            0.5,
            boolean.class,
            true,
            UUID.class,
            new UUID(1, 2),
            Instant.class,
            Instant.ofEpochMilli(9),
            Duration.class,
            Duration.ofMillis(10));

    private static final Map<Class<?>, Class<?>> IMPLEMENTATIONS =
            Map.of(RosterCommand.class, TakeTurns.class, Record.class, Superhero.class);

    private static final Set<Class<?>> ONLY_IN_APPLICATIONS = Set.of(WorkerSearch.Filter.class, StateField.class);

    private InternalSerializationService serialization;

    @BeforeEach
    void start() {
        serialization = serialization(gotham.hazelcast());
    }

    @Test
    void objectsOfTheGoldenFileAreRead() throws IOException {
        assertRead(readGoldenFile());
    }

    @Test
    void objectsOfThisVersionAreRead() {
        assertRead(written(gotham.hazelcast()));
        var ofMember = ((SerializationServiceSupport) gotham.hazelcast()).getSerializationService();
        assertThat(Stream.of(
                        new HeroCommand.TakeTurns(
                                new Placement(new UUID(1, 2), "Gotham", Instant.EPOCH),
                                null,
                                new TurnRules(Duration.ofSeconds(4), 0.25, 0.5, 40, 39),
                                true),
                        WorkerLookupResult.UNKNOWN,
                        WorkerSelection.matching("a"),
                        new UnsavedChanges(1, 2, 3, false, false, List.of())))
                .as("with nulls, and without a filter")
                .allSatisfy(message -> assertThat(ofMember.<Object>toObject(ofMember.toData(message)))
                        .isEqualTo(message));
    }

    /** What is read must be the sample: written again, both have all fields of the given data with the same values. */
    private void assertRead(Map<String, Data> written) {
        Map<String, CompactType<?>> types = types(gotham.hazelcast());
        assertThat(written).isNotEmpty();
        assertThat(types).containsKeys(written.keySet().toArray(String[]::new));
        types.keySet().retainAll(written.keySet());

        for (CompactType<?> type : types.values()) {
            Data data = Objects.requireNonNull(written.get(type.typeName()));
            Object read = serialization.toObject(data);
            assertThat(read).isInstanceOf(type.getCompactClass());
            for (Object same : List.of(read, sample(type))) {
                assertThat(new JsonContent(json(serialization.toDataWithSchema(same))))
                        .as(type.typeName())
                        .isLenientlyEqualTo(json(data));
            }
        }
    }

    /** All fields of an object, without its class. */
    private static String json(Data data) {
        return MemberSerialization.service(new Config()).toObject(data).toString();
    }

    @Test
    void missingFieldsHaveDefaults() {
        Map<String, CompactType<?>> types = types(gotham.hazelcast());
        types.keySet().removeAll(Set.of("dispatch.roster", "dispatch.beat")); // their records are never missing
        assertThat(types.keySet()).allSatisfy(type -> {
            Data empty = serialization.toData(GenericRecordBuilder.compact(type)
                    .setBoolean("unknown", true)
                    .build());
            assertThat(serialization.<Object>toObject(empty)).isNotNull();
        });
        assertThat(read("dispatch.planned-termination", "unknown", ""))
                .extracting("count", "state")
                .containsExactly(0, PlannedTermination.State.DONE);
    }

    @Test
    void unknownConstantsAreReadAsDefaults() {
        assertThat(((FeedEvent) read("dispatch.event", "type", "PROMOTED")).type())
                .isEqualTo(FeedEvent.Type.OTHER);
        assertThat(((Placement) read("dispatch.placement", "reason", "WHIM")).reason())
                .isEqualTo(Placement.Reason.OTHER);
        assertThat(((Takeover) read("dispatch.takeover", "reason", "WHIM")).reason())
                .isEqualTo(Placement.Reason.OTHER);
        assertThat(((Tombstone) read("dispatch.tombstone", "cause", "RETIRED")).cause())
                .isEqualTo(Tombstone.Cause.TERMINATED);
        assertThat(((PlannedTermination) read("dispatch.planned-termination", "state", "PAUSED")).state())
                .isEqualTo(PlannedTermination.State.DONE);
        assertThat(read("dispatch.center-status", "state", "SLEEPING"))
                .hasFieldOrPropertyWithValue("state", Instance.State.ACTIVE);
    }

    private Object read(String type, String field, String value) {
        return serialization.toObject(serialization.toData(
                GenericRecordBuilder.compact(type).setString(field, value).build()));
    }

    private static Map<String, Data> readGoldenFile() throws IOException {
        return Files.readAllLines(GOLDEN_FILE).stream()
                .map(line -> line.split(" "))
                .collect(Collectors.toMap(
                        line -> line[0],
                        line -> new HeapData(Base64.getDecoder().decode(line[1]))));
    }

    private static InternalSerializationService serialization(HazelcastInstance member) {
        Config config = new Config();
        CompactType.register(config, List.copyOf(types(member).values()));
        return MemberSerialization.service(config);
    }

    private static Map<String, CompactType<?>> types(HazelcastInstance member) {
        return MemberSerialization.types(member.getConfig());
    }

    /** An object of a type with a certain value in each field. */
    private static Object sample(CompactType<?> type) {
        if (type.specimen() instanceof Beat) {
            return new Beat((TakeTurns) sample(TakeTurns.class, "beat"));
        }

        boolean isData = type.specimen() instanceof Record || type.specimen() instanceof Roster;
        return isData ? sample(type.getCompactClass(), type.typeName()) : type.specimen();
    }

    private static Object sample(Type type, String name) {
        Class<?> raw = (Class<?>) (type instanceof ParameterizedType generic ? generic.getRawType() : type);
        if (SIMPLE.containsKey(raw)) {
            return Objects.requireNonNull(SIMPLE.get(raw));
        }
        if (IMPLEMENTATIONS.containsKey(raw)) {
            return sample(Objects.requireNonNull(IMPLEMENTATIONS.get(raw)), name);
        }
        if (raw == String.class) {
            return name;
        }
        if (Roster.class.isAssignableFrom(raw)) {
            return HeroRoster.of((RosterSnapshot) sample(RosterSnapshot.class, name), (HeroRoster.Extras)
                    sample(HeroRoster.Extras.class, name));
        }
        if (type instanceof ParameterizedType collection) {
            Object element = sample(collection.getActualTypeArguments()[0], name);
            return raw == Set.class ? Set.of(element) : List.of(element);
        }
        if (raw.isEnum()) {
            return raw.getEnumConstants()[0];
        }
        if (raw.isArray()) {
            Object array = Array.newInstance(raw.getComponentType(), 1);
            Array.set(array, 0, sample(raw.getComponentType(), name));
            return array;
        }
        Object[] values = Arrays.stream(raw.getRecordComponents())
                .map(component -> ONLY_IN_APPLICATIONS.contains(component.getType())
                        ? null
                        : sample(component.getGenericType(), component.getName()))
                .toArray();
        return BeanUtils.instantiateClass(BeanUtils.getResolvableConstructor(raw), values);
    }

    private static Map<String, Data> written(HazelcastInstance member) {
        Map<String, Data> written = new TreeMap<>();
        InternalSerializationService service = serialization(member);
        for (CompactType<?> type : types(member).values()) {
            // copied, because only the bytes of the file have the schema
            Data data = service.toDataWithSchema(sample(type));
            written.put(type.typeName(), new HeapData(data.toByteArray()));
        }
        return written;
    }

    /**
     * Rewrites the golden file. Run it only for a release, or after you have raised {@code PROTOCOL}:
     *
     * <pre>
     * bash -c '. bin/common.sh; run_test_class src/center dev.dispatch.center.superhero.registry.GoldenFileTests'
     * </pre>
     */
    public static void main(String... arguments) throws Exception {
        TestCluster cluster = new TestCluster();
        String lines = written(cluster.start("Gotham").hazelcast()).entrySet().stream()
                .map(type -> type.getKey() + " "
                        + Base64.getEncoder().encodeToString(type.getValue().toByteArray()) + "\n")
                .collect(Collectors.joining());
        Files.writeString(GOLDEN_FILE, lines);
        System.exit(0);
    }
}
