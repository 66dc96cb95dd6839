/**
 * Forms the cluster of centers; begin with {@code MemberConfiguration}. {@link Centers} knows the other centers, with
 * their addresses, their figures and their takeovers.
 */
@NullMarked
package dev.dispatch.center.cluster;

import org.jspecify.annotations.NullMarked;
