/**
 * The simulator of {@code bin/simulate}. It runs the real engine in virtual time, on models of Hazelcast and the
 * database. Begin with {@link WorkerSimulation}.
 *
 * <ul>
 *   <li>The {@code Simulated} classes are the models. Those of the tables are in {@code engine.store.tables}.
 *   <li>{@link FaultInjector} and {@link FaultScript} cause the faults.
 *   <li>The {@code Checker} classes check each {@link Invariant}, and must find each {@link PlantedBug}.
 * </ul>
 */
@NullMarked
package dev.dispatch.simulation;

import org.jspecify.annotations.NullMarked;
