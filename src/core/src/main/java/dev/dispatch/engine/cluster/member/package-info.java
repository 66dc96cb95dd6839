/** The Hazelcast member: configuration, discovery, failure detection and serialization. */
@NullMarked
package dev.dispatch.engine.cluster.member;

import org.jspecify.annotations.NullMarked;
