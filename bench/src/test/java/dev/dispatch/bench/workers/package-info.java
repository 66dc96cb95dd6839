@NullMarked
package dev.dispatch.bench.workers;

import org.jspecify.annotations.NullMarked;
