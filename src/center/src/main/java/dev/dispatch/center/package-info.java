/**
 * A dispatch center: one process of a cluster, in which superheroes fight crime until they fall. The centers follow an
 * article that builds the same with Elixir, Horde and LiveView.
 *
 * <p>{@link DispatchApplication} starts a center. The life of a hero is in the package {@code superhero}. Read it in
 * this order:
 *
 * <ol>
 *   <li>{@code TurnRules} decides what a hero does in one turn. In the article, this is the hero's GenServer.
 *   <li>{@code roster.HeroRoster} holds the heroes of one partition. One center owns it, and another keeps a backup.
 *   <li>{@code registry.HeroRegistry} reaches a hero by its name, from any center, like Horde's registry.
 *   <li>{@code patrol.PatrolLoop} runs the heroes that this center owns now, like Horde's supervisor.
 *   <li>{@code page.PageController} shows them, and {@code page.live.LiveUpdates} pushes changes, like LiveView.
 * </ol>
 *
 * <p>The other packages serve these five. {@code cluster} knows the other centers, {@code store} saves the heroes in a
 * database, and {@code feed} keeps the events. {@code web} has the REST API and the logins, {@code operations} has
 * health and metrics, and {@code settings} has the settings. {@code ArchitectureTest} says which package may use which.
 */
@NullMarked
package dev.dispatch.center;

import org.jspecify.annotations.NullMarked;
