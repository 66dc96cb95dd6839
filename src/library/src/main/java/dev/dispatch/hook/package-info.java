/**
 * The hook for a program that keeps data of its own in the Hazelcast cluster of its workers, such as a dispatch center.
 * It declares a {@link Program}, and gets a {@link ClusterMember}. A {@link StoreImport} brings workers from tables of
 * its own.
 *
 * <p>This package is no API for applications. The starter relocates Hazelcast, so only {@code dispatch-core} offers it.
 */
@NullMarked
package dev.dispatch.hook;

import org.jspecify.annotations.NullMarked;
