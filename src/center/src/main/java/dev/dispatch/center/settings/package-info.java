/** The settings that only a center has, and its words in the messages of the engine. */
@NullMarked
package dev.dispatch.center.settings;

import org.jspecify.annotations.NullMarked;
