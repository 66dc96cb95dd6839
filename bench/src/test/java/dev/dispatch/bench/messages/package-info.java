@NullMarked
package dev.dispatch.bench.messages;

import org.jspecify.annotations.NullMarked;
