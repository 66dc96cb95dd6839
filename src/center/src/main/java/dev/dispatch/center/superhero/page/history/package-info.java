/**
 * The count of all heroes, and samples of the last 15 minutes of each center, kept in the cluster; they outlive the
 * center.
 */
@NullMarked
package dev.dispatch.center.superhero.page.history;

import org.jspecify.annotations.NullMarked;
