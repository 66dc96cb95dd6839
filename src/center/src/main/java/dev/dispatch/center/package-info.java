/**
 * A dispatch center: superheroes on the engine, with their page, API and logins. {@code ArchitectureTest} has the order
 * of the packages.
 */
@NullMarked
package dev.dispatch.center;

import org.jspecify.annotations.NullMarked;
