/** How an application reads its settings, and refuses wrong ones. */
@NullMarked
package dev.dispatch.functional.settings;

import org.jspecify.annotations.NullMarked;
