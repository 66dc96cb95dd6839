/** The settings that only a center has, and its words in messages. */
@NullMarked
package dev.dispatch.center.settings;

import org.jspecify.annotations.NullMarked;
