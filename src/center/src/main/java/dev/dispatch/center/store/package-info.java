/** The tables of the heroes, and the runs of the cluster from which a cold start replays their turns. */
@NullMarked
package dev.dispatch.center.store;

import org.jspecify.annotations.NullMarked;
