/** What a center adds to an instance of the engine: its console, its figures and its takeovers. */
@NullMarked
package dev.dispatch.center.cluster;

import org.jspecify.annotations.NullMarked;
