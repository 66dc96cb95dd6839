/**
 * Binds and checks the settings that only applications have. The grid's package {@code settings} has those that centers
 * have too.
 *
 * <ul>
 *   <li>{@link LibrarySetting} lists the settings of the whole library, such as {@code dispatch.web.*}.
 *   <li>{@link WorkerSettings} has the settings of a kind.
 *   <li>{@link TestEnvironment} decides which settings of an application apply in its tests.
 * </ul>
 */
@NullMarked
package dev.dispatch.engine.settings;

import org.jspecify.annotations.NullMarked;
