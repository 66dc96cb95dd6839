/** The settings of the cluster and its store, and the checks that refuse a start. A center binds them too. */
@NullMarked
package dev.dispatch.settings;

import org.jspecify.annotations.NullMarked;
