package dev.dispatch.grid.member;

import com.hazelcast.config.Config;

/** Adds data structures to the configuration of the cluster member. */
@FunctionalInterface
public interface MemberConfigCustomizer {
    void customize(Config config);
}
