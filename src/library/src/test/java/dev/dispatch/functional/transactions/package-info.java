/** Changes that follow the transactions of the application, and their way through the outbox. */
@NullMarked
package dev.dispatch.functional.transactions;

import org.jspecify.annotations.NullMarked;
