/**
 * What a center adds to the store of the library: the import of the heroes that earlier versions have stored, and the
 * view {@code heroes_view}. Begin with {@link HeroImport}. The scripts in {@code dispatch/db/migration} define the
 * tables that it reads.
 */
@NullMarked
package dev.dispatch.center.store;

import org.jspecify.annotations.NullMarked;
