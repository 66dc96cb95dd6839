/** One cluster a database: the instances that share a store decide there which of them act. */
@NullMarked
package dev.dispatch.engine.membership;

import org.jspecify.annotations.NullMarked;
