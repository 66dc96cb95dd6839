/**
 * Tells operators which instances there are, and how they are doing. Nothing here decides who may act. Begin with
 * {@link Overview}.
 */
@NullMarked
package dev.dispatch.engine.console.overview;

import org.jspecify.annotations.NullMarked;
