/** The instances of the cluster: their names and states, joining, leaving and draining. */
@NullMarked
package dev.dispatch.engine.cluster;

import org.jspecify.annotations.NullMarked;
