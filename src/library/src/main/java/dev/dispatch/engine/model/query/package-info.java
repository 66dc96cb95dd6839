/**
 * Which workers somebody means, and in which order. Java, the console and the test kit all describe that by a
 * {@link dev.dispatch.engine.model.query.Selection} and an {@link dev.dispatch.engine.model.query.Order}.
 */
@NullMarked
package dev.dispatch.engine.model.query;

import org.jspecify.annotations.NullMarked;
