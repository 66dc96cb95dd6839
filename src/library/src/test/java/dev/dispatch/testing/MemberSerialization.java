package dev.dispatch.testing;

import com.hazelcast.config.Config;
import com.hazelcast.internal.serialization.InternalSerializationService;
import com.hazelcast.internal.serialization.impl.DefaultSerializationServiceBuilder;
import com.hazelcast.internal.serialization.impl.compact.CompactTestUtil;
import com.hazelcast.internal.serialization.impl.compact.Schema;
import com.hazelcast.internal.serialization.impl.compact.SchemaWriter;
import dev.dispatch.engine.cluster.member.CompactType;
import java.util.Map;
import java.util.TreeMap;

/** What the configuration of a member says about serialization. Starts no member. */
public final class MemberSerialization {
    private MemberSerialization() {}

    /** The registered Compact types by their names, in a new map. */
    public static Map<String, CompactType<?>> types(Config config) {
        Map<String, CompactType<?>> types = new TreeMap<>();
        config.getUserContext().forEach((name, value) -> {
            if (value instanceof CompactType<?> type) {
                types.put(name, type);
            }
        });
        return types;
    }

    public static <T> Schema schema(CompactType<T> type) {
        SchemaWriter fields = new SchemaWriter(type.typeName());
        type.write(fields, type.specimen());
        return fields.build();
    }

    /** Two of these services share no schemas, so they must exchange Compact objects by {@code toDataWithSchema}. */
    public static InternalSerializationService service(Config config) {
        return new DefaultSerializationServiceBuilder()
                .setConfig(config.getSerializationConfig())
                .setSchemaService(CompactTestUtil.createInMemorySchemaService())
                .build();
    }
}
