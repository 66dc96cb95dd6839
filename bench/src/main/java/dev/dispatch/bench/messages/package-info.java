/** Deposits into accounts, as messages of Dispatch and as transactions on plain rows. */
@NullMarked
package dev.dispatch.bench.messages;

import org.jspecify.annotations.NullMarked;
