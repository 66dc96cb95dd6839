package dev.dispatch.engine.spring.lifecycle;

import com.hazelcast.config.ClassFilter;
import com.hazelcast.config.Config;
import com.hazelcast.instance.BuildInfoProvider;
import com.hazelcast.internal.serialization.impl.compact.FieldDescriptor;
import com.hazelcast.map.EntryProcessor;
import com.hazelcast.version.MemberVersion;
import dev.dispatch.engine.background.Meters;
import dev.dispatch.engine.background.TaskFailures;
import dev.dispatch.engine.cluster.member.CompactType;
import dev.dispatch.engine.cluster.member.MemberConfig;
import dev.dispatch.engine.cluster.member.transport.SampleBatch;
import dev.dispatch.engine.cluster.protocol.DurableCommand;
import dev.dispatch.engine.cluster.protocol.ShardCommand;
import dev.dispatch.engine.shard.CommandHandler;
import dev.dispatch.engine.shard.Shard;
import dev.dispatch.engine.shard.ShardMail;
import dev.dispatch.engine.shard.ShardSnapshot;
import dev.dispatch.engine.shard.history.History;
import dev.dispatch.engine.shard.mailbox.Envelope;
import dev.dispatch.engine.shard.worker.TurnResult;
import dev.dispatch.engine.spring.settings.EngineSettings;
import dev.dispatch.engine.store.membership.Heartbeat;
import dev.dispatch.engine.store.membership.MembershipService;
import dev.dispatch.engine.store.outbox.ApplyOutbox;
import dev.dispatch.engine.store.sql.StoreException;
import dev.dispatch.engine.store.tables.InstanceTable;
import dev.dispatch.testing.MemberSerialization;
import dev.dispatch.testing.TestSettings;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.mockito.Mockito;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.ResolvableType;
import org.springframework.mock.env.MockEnvironment;
import org.springframework.util.ClassUtils;

/**
 * Describes what the instances of an application send to each other, as a map of facts. A fact names a package of
 * Dispatch only if that name travels, so all other classes can move.
 */
public final class WireFormat {
    /** The enums that travel by ordinal, with their names in the facts. {@link WireRulesTest} finds a missing one. */
    static final Map<Class<?>, String> ORDINALS = Map.of(
            SampleBatch.STATUS, "frame-status",
            TurnResult.Outcome.class, "turn-outcome",
            ShardMail.SendResult.class, "send-result",
            CommandHandler.UpdateResult.class, "update-result",
            ApplyOutbox.Result.class, "outbox-result",
            Envelope.Status.class, "envelope-status"); // in the hash of a mark

    /** The classes that travel with the components of other records. */
    private static final Map<Class<?>, List<Class<?>>> SENT_AS = Map.of(
            Shard.class, List.of(ShardSnapshot.class),
            DurableCommand.class, List.of(DurableCommand.Request.class));

    private final Config withoutStore = config(Optional.empty());
    private final Config withStore = configWithStore();
    private final Map<Class<?>, CompactType<?>> types = MemberSerialization.types(withStore).values().stream()
            .collect(Collectors.toMap(CompactType::getCompactClass, type -> type));
    private final Map<String, String> facts = new TreeMap<>();

    public WireFormat() {
        types.values().forEach(this::addType);
        ORDINALS.forEach((type, name) -> facts.put("ordinals " + name, String.join(" ", constants(type))));
        addConstants("history-outcome", History.Outcome.class);
        WireSamples.of(withStore).forEach((name, sample) -> facts.put("sample " + name, sample));
        addClassNames();
        addMember();
    }

    /** The first word of a key is its category. The value is empty if the fact is only that something exists. */
    public Map<String, String> facts() {
        return facts;
    }

    boolean isRegistered(Class<?> type) {
        return types.containsKey(type);
    }

    private void addType(CompactType<?> type) {
        String name = type.typeName();
        Class<?> source = type.getCompactClass();
        facts.put("type " + name, "");

        Map<String, ResolvableType> components = SENT_AS.getOrDefault(source, List.of(source)).stream()
                .filter(Class::isRecord)
                .flatMap(each -> Stream.of(each.getRecordComponents()))
                .collect(Collectors.toMap(
                        RecordComponent::getName, each -> ResolvableType.forType(each.getGenericType())));
        for (FieldDescriptor field : MemberSerialization.schema(type).getFields()) {
            String place = name + "." + field.getFieldName();
            // The schema alone cannot tell two nested types apart, or an enum from a text
            ResolvableType component = components.get(field.getFieldName());
            facts.put("field " + place, field.getKind() + (component == null ? "" : " " + describe(place, component)));
        }
        ResolvableType generic = ResolvableType.forClass(source);
        if (ShardCommand.class.isAssignableFrom(source)) {
            facts.put(
                    "answer " + name,
                    describe(name, generic.as(ShardCommand.class).getGeneric(0)));
        } else if (EntryProcessor.class.isAssignableFrom(source)) {
            facts.put(
                    "answer " + name,
                    describe(name, generic.as(EntryProcessor.class).getGeneric(2)));
        }
    }

    /** Names the type of a field or of an answer. For an enum, it also adds the constants. */
    private String describe(String place, ResolvableType type) {
        Class<?> raw = type.toClass();
        if (raw.isArray() || Collection.class.isAssignableFrom(raw)) {
            return describe(place, raw.isArray() ? type.getComponentType() : type.getGeneric()) + "[]";
        }
        if (raw.isEnum()) {
            addConstants(place, raw);
            return "enum";
        }
        if (raw.getPackageName().startsWith("java.")) {
            return raw.getSimpleName();
        }
        if (Modifier.isAbstract(raw.getModifiers())) {
            return "any";
        }
        return Objects.requireNonNull(types.get(raw), () -> place + " needs a Compact type for " + raw.getName())
                .typeName();
    }

    private void addConstants(String place, Class<?> type) {
        constants(type).forEach(constant -> facts.put("constant " + place + "." + constant, ""));
    }

    private static List<String> constants(Class<?> type) {
        return Stream.of(type.getEnumConstants())
                .map(each -> ((Enum<?>) each).name())
                .toList();
    }

    /** Merge policies travel by their class names. So do exceptions, but only those that the filter allows. */
    private void addClassNames() {
        withoutStore
                .getMapConfigs()
                .forEach((name, map) -> facts.put(
                        "class merge policy of " + name,
                        map.getMergePolicyConfig().getPolicy()));

        ClassFilter allowed = withStore
                .getSerializationConfig()
                .getJavaSerializationFilterConfig()
                .getWhitelist();
        Stream.concat(
                        allowed.getPrefixes().stream().map(prefix -> prefix + "*"),
                        allowed.getClasses().stream().filter(name -> ClassUtils.isPresent(name, null)))
                .forEach(name -> facts.put("class " + name, ""));
    }

    private void addMember() {
        facts.put(
                "hazelcast version",
                MemberVersion.of(BuildInfoProvider.getBuildInfo().getVersion())
                        .asVersion()
                        .toString());
        facts.put("member partitions", withStore.getProperty("hazelcast.partition.count"));
        withStore.getMemberAttributeConfig().getAttributes().forEach((name, value) -> {
            // The version of Dispatch comes from the manifest, so only a jar has it
            if (!name.equals(MemberConfig.DISPATCH_VERSION)) {
                facts.put("member attribute " + name, MemberConfig.INDIVIDUAL.contains(name) ? "" : value);
            }
        });
    }

    /** A store adds the types of the member list, and replaces the merge policies. */
    private static Config configWithStore() {
        InstanceTable unreachable = Mockito.mock(InstanceTable.class, call -> {
            throw new StoreException("This test has no database", false);
        });
        var membership = new MembershipService(
                Heartbeat.inThisProcess("wire", Set.of(), false, unreachable),
                TestSettings.of(),
                new TaskFailures(Meters.NONE));
        membership.stop();
        return config(Optional.of(membership));
    }

    private static Config config(Optional<MembershipService> membership) {
        try (var application = new GenericApplicationContext()) {
            application.setEnvironment(new MockEnvironment()
                    .withProperty("spring.application.version", "1")
                    .withProperty("dispatch.store.type", "none"));
            application.refresh();
            var settings = new EngineSettings(application, null);
            return new MemberSetup(application, settings, Mockito.mock(LoggingSystem.class))
                    .config(settings.properties(), WireSamples.KINDS, Set.of("first", "second"), membership);
        }
    }
}
