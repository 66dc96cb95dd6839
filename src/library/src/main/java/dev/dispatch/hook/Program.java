package dev.dispatch.hook;

import com.hazelcast.config.Config;
import dev.dispatch.engine.cluster.member.CompactType;
import dev.dispatch.engine.cluster.member.RecordCodec;
import dev.dispatch.settings.DispatchProperties;
import java.util.List;

/** What a program adds to its instance. Declare one bean of this type, which must not depend on any worker. */
public interface Program {

    /**
     * The settings of the engine. The program has bound and checked them itself, so the defaults of an application do
     * not apply, and a test is not isolated.
     */
    DispatchProperties properties();

    /** An instance without a configured name takes the first free one of these. */
    List<String> instanceNames();

    /** Adds the data structures and types of the program, before the member starts. */
    void customize(Config config);

    /** Lets the records of a class travel between members. The names of their components are part of the protocol. */
    static void register(Config config, String typeName, Class<? extends Record> type) {
        CompactType.register(config, List.of(RecordCodec.recordType(typeName, type)));
    }
}
