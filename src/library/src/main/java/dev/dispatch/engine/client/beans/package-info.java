/**
 * Finds the {@code Worker} beans of an application, checks their declarations, and adds a {@code Workers} bean for
 * each. Begin with {@link WorkersRegistrar}.
 */
@NullMarked
package dev.dispatch.engine.client.beans;

import org.jspecify.annotations.NullMarked;
