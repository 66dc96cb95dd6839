/** All heroes of the cluster: enlist, find, terminate, and undo a planned termination. */
@NullMarked
package dev.dispatch.center.superhero.registry;

import org.jspecify.annotations.NullMarked;
