/** Tests of HTTP responses. */
@NullMarked
package dev.dispatch.center.web;

import org.jspecify.annotations.NullMarked;
