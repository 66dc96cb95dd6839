/** Several instances: joins, crashes, drains, and deploys in which the instances differ. */
@NullMarked
package dev.dispatch.functional.cluster;

import org.jspecify.annotations.NullMarked;
