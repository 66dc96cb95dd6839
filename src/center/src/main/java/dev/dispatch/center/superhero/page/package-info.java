/**
 * The pages of a center, and their forms. Begin with {@link PageController}, which builds a page of {@link Section
 * sections}. The package {@code live} keeps these sections up to date, and {@code history} has the data of the charts.
 */
@NullMarked
package dev.dispatch.center.superhero.page;

import org.jspecify.annotations.NullMarked;
