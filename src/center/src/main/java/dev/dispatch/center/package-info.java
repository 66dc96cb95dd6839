/**
 * A dispatch center: one process of a cluster, in which superheroes fight crime until they fall. The idea comes from
 * the article "Elixir: Running a cluster of dynamic nodes", which uses Horde and LiveView. Here, the library Dispatch
 * has the place of Horde, and a center is one of its applications.
 *
 * <p>The article has five parts. Read them in this order:
 *
 * <ol>
 *   <li>The hero's GenServer is {@code superhero.HeroWorker}.
 *   <li>The registry and the supervisor are the library's {@code Workers}, which
 *       {@code superhero.registry.HeroRegistry} calls.
 *   <li>The list of nodes is {@code cluster.Centers}.
 *   <li>The remote call that stops a node is {@code cluster.ShutdownTask}.
 *   <li>The LiveView is {@code superhero.page.PageController}, with the pushes of
 *       {@code superhero.page.live.LiveUpdates}.
 * </ol>
 *
 * <p>The other packages support them. {@code feed} keeps the events, {@code web} has the REST API and the logins,
 * {@code operations} has health and metrics, and {@code settings} has the settings. {@code store} imports the heroes
 * that an earlier version has stored.
 */
@NullMarked
package dev.dispatch.center;

import org.jspecify.annotations.NullMarked;
