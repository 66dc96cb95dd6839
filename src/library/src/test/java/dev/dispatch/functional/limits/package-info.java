/** More work than an instance may take: limits, backlogs and a full heap. */
@NullMarked
package dev.dispatch.functional.limits;

import org.jspecify.annotations.NullMarked;
