/** Messages, their idempotency keys, and follow-ups. */
@NullMarked
package dev.dispatch.functional.messages;

import org.jspecify.annotations.NullMarked;
