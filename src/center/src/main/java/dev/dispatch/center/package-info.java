/**
 * A dispatch center: one process of a cluster, in which superheroes fight crime until they fall. The idea comes from
 * the article "Elixir: Running a cluster of dynamic nodes", which uses Horde and LiveView.
 *
 * <p>{@link DispatchApplication} starts a center, and the centers form a Hazelcast cluster. Hazelcast divides the
 * heroes into 53 partitions by their names. The heroes of one partition form a <em>roster</em>. One center owns that
 * roster, and another keeps a backup. The code that centers share with the library calls a hero a <em>worker</em>.
 *
 * <p>The life of a hero is in the package {@code superhero}. Read it in this order:
 *
 * <ol>
 *   <li>{@code TurnRules} decides what a hero does in one turn. In the article, this is the hero's GenServer.
 *   <li>{@code roster.HeroRoster} holds the heroes of one partition.
 *   <li>{@code registry.HeroRegistry} reaches a hero by its name, from any center, like Horde's registry.
 *   <li>{@code patrol.PatrolLoop} runs the heroes that this center owns now, like Horde's supervisor. One pass of that
 *       loop is a <em>beat</em>.
 *   <li>{@code page.PageController} shows the heroes, and {@code page.live.LiveUpdates} pushes changes, like LiveView.
 * </ol>
 *
 * <p>The other packages support that life. {@code cluster} joins the other centers, {@code store} saves the heroes in a
 * database, and {@code feed} keeps the events. {@code web} has the REST API and the logins, {@code operations} has
 * health and metrics, and {@code settings} has the settings.
 */
@NullMarked
package dev.dispatch.center;

import org.jspecify.annotations.NullMarked;
