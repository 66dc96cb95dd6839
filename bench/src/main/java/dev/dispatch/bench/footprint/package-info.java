/** Web applications of one instance, with only the libraries that such an application has. */
@NullMarked
package dev.dispatch.bench.footprint;

import org.jspecify.annotations.NullMarked;
