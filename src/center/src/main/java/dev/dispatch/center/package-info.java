/**
 * A leaderless cluster of dispatch centers, in packages by feature. A package depends only on packages above it in this list.
 *
 * <ol>
 *   <li>{@code roster}: the workers of one partition in plain Java: names, deadlines, turns, placement, merges
 *   <li>{@code schedule}: when the turns of an application's workers are due
 *   <li>{@code settings}: the configuration properties
 *   <li>{@code cluster.member}: the Hazelcast member: configuration, discovery, failure detection, serialization
 *   <li>{@code cluster}: the centers and their cities, joining, leaving and shutdown
 *   <li>{@code registry}, {@code registry.protocol}: all workers of the cluster: enlist, find, terminate
 *   <li>{@code store}: the database that remembers workers when the last center has stopped
 *   <li>{@code state}: the states of workers as JSON, kept exactly
 *   <li>{@code worker}: what applications use to run workers of their own
 *   <li>{@code patrol}: the loop that takes due turns on the center that owns the workers
 *   <li>{@code superhero}: the workers of a center that is no application: their state, the rules of a turn, their names
 *   <li>{@code feed}: the latest events
 *   <li>{@code history}: samples of each center over the last 15 minutes
 *   <li>{@code web}: the REST API, the console and security
 *   <li>{@code live}: pushes changes to browsers
 *   <li>{@code operations}: health, metrics, management endpoints and start failures
 * </ol>
 *
 * <p>Only {@code operations} depends on {@code patrol}: a command changes a roster, and the owner of its partition notices.
 * {@code ArchitectureTest} checks this.
 */
@NullMarked
package dev.dispatch.center;

import org.jspecify.annotations.NullMarked;
