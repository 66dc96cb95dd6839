package dev.dispatch.center.cluster;

import com.hazelcast.config.Config;

/** Adds the Hazelcast structures and the types of a package, before the member starts. Declare it as a bean. */
@FunctionalInterface
public interface SharedData {
    void addTo(Config config);
}
