/**
 * The instances of the cluster: their names and states, how they join, drain and leave, and the gate that decides
 * whether this instance may act. Begin with {@link GridMember}.
 */
@NullMarked
package dev.dispatch.engine.instances;

import org.jspecify.annotations.NullMarked;
